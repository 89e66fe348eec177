#!/usr/bin/env bash
# Compares Bellwether with similar systems, using redis-benchmark: SET and GET with values of 128 bytes, over 50 and 200
# connections (c50, c200), and over 50 with pipelines of 16 commands (P16). Three nodes each; the load goes to the leader.
#
#   redis    one primary and two replicas, all with appendfsync always; it replies before a replica has the write
#   memory   Bellwether with tables in memory; it replies when a majority has the write on disk, as always
#   rocksdb  Bellwether with tables on RocksDB, the default
#   ratis    a small store on Apache Ratis with its Netty transport (bench/src/…/ratis), to compare our own Raft core with
#            it (ADR 5); ratis-grpc: the same with gRPC
#
# It also measures writes that a second machine has: SET on Bellwether, SET and WAIT 1 on Redis, with the Java client SetLoad.
#
# All systems are started and warmed up first. Then only one runs at a time, and the others are suspended (SIGSTOP). They
# take turns of a few seconds per load, so that a ratio compares neighbours in time: the speed of a shared machine can change
# by half within minutes. Each round starts with another system.
#
# --loads collections measures HSET, LPUSH, RPOP, SADD, ZADD, ZRANGE, XADD and INCR instead, at c50 and P16.
#
# --against DIR also measures the checkout of another version ("other", tables on RocksDB), with its processor time per
# request.
#
#   bench/redis.sh [--rounds 3] [--requests 100000] [--warmup 1500000] [--keys 100000]
#                  [--systems "redis memory rocksdb ratis"] [--reads "linearizable local"]
#                  [--loads strings|collections] [--against DIR] [--dir DIR] [--samples FILE] [--out FILE.md]
#
# Prints every sample at once, and the tables of redis-report.awk at the end; --samples keeps the samples. The programs of
# Redis are found on the PATH, or in $REDIS_HOME, $REDIS_HOME/bin and $REDIS_HOME/src.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$root/bench/nodes.sh"

rounds=3
requests=100000
warmup=1500000
keys=100000
systems="redis memory rocksdb ratis"
reads="linearizable local"
dir="$root/data/bench"
kind=strings
against=""
kept=""
out=""
while [ $# -gt 0 ]; do
  case "$1" in
    --rounds) rounds="$2" ;;
    --requests) requests="$2" ;;
    --warmup) warmup="$2" ;;
    --keys) keys="$2" ;;
    --systems) systems="$2" ;;
    --reads) reads="$2" ;;
    --loads) kind="$2" ;;
    --against) against="$(cd "$2" && pwd -P)" ;;
    --dir) dir="$2" ;;
    --samples) kept="$2" ;;
    --out) out="$2" ;;
    *)
      echo "unknown option $1; see the head of $0" >&2
      exit 2
      ;;
  esac
  shift 2
done

collections="hset lpush rpop sadd zadd zrange xadd incr"
case "$kind" in
  strings) measured=("set c50" "set c200" "set P16" "get c50" "get c200" "get P16" "kept c50" "kept c200") ;;
  collections)
    measured=()
    for load in c50 P16; do for what in $collections; do measured+=("$what $load"); done; done
    ;;
  *)
    echo "unknown loads $kind: strings or collections" >&2
    exit 2
    ;;
esac

benchmark="$(find_redis redis-benchmark redis-tools)"
client="$(find_redis redis-cli redis-tools)"
case " $systems " in *" redis "*) server="$(find_redis redis-server redis-server)" ;; esac
make_folders "$dir" redis
samples="$work/samples"
: >"$samples"

# The participants, in the order of their turns: a system, for Bellwether with its consistency of reads ("memory-local").
turns=()
# For each participant: the port of its leader; its processes; what is measured ("set", "get" and "kept"); how it replicates
# writes (the last argument of SetLoad).
declare -A ports nodes loads keeps

takes_part() { # NAME PORT LOADS KEEPS PID…
  turns+=("$1")
  ports[$1]="$2"
  loads[$1]="$3"
  keeps[$1]="$4"
  nodes[$1]="${*:5}"
  echo "warming up $1" >&2
  warm "$2"
  freeze "$1"
}

# shellcheck disable=SC2086 # words
freeze() { kill -STOP ${nodes[$1]}; }
# shellcheck disable=SC2086
thaw() { kill -CONT ${nodes[$1]}; }

# A suspended process receives no other signal.
end_all() {
  local name
  for name in ${turns[@]+"${turns[@]}"}; do thaw "$name" 2>/dev/null || true; done
  stop_all
}
trap 'end_all; rm -rf "$work" "$data"' EXIT

# Bellwether

# One cluster for each consistency of reads. Writes are measured on the first one.
start_bells() { # NAME memory|rocksdb
  local how tasks="set get kept $collections"
  for how in $reads; do
    bell_name="$1-$how"
    start_bell --storage "$2" --resp-reads "$how"
    allow_reads "$how"
    takes_part "$bell_name" $((bell_resp + leader)) "$tasks" set "$(cat "$data/$bell_name"/n?/node.pid | tr '\n' ' ')"
    tasks=get
    bell_http=$((bell_http + 30))
    bell_peer=$((bell_peer + 30))
    bell_resp=$((bell_resp + 30))
  done
}

# Ratis

ratis_peer=17601
ratis_resp=16601

start_ratis() { # NAME netty|grpc
  local i
  for i in 1 2 3; do
    mkdir -p "$data/$1"
    (
      bench_path="$bench_path:$root/bench/target/ratis/*"
      BENCH_HEAP="-Xmx2g -XX:+UseCompactObjectHeaders -XX:+UseG1GC --sun-misc-unsafe-memory-access=allow
        -Dorg.slf4j.simpleLogger.defaultLogLevel=error"
      bench_exec org.bellwether.bench.ratis.RatisNode "$i" "$data/$1/r$i" "$ratis_peer" "$ratis_resp" "$2"
    ) >"$work/$1-$i.log" 2>&1 &
    pids+=($!)
  done
  leader="$(await ratis_leader "$1")"
  takes_part "$1" $((ratis_resp + leader)) "set get" "" "${pids[@]: -3}"
  ratis_peer=$((ratis_peer + 10))
  ratis_resp=$((ratis_resp + 10))
}

ratis_leader() {
  sed -n 's/^ready: n\([1-3]\) leads.*/\1/p' "$work/$1"-?.log | tail -n 1
}

# Measuring

# First warms up the code for each load, and writes nearly every key: keys are random, and a missing key is cheaper to read.
warm() { # PORT
  local load
  if [ "$kind" = collections ]; then
    # shellcheck disable=SC2086 # words
    for load in "${measured[@]}"; do redis_load "$1" $load $((warmup / 8)) >/dev/null; done
    return
  fi
  redis_load "$1" set P16 $((5 * keys)) >/dev/null
  redis_load "$1" set c50 "$warmup" >/dev/null
  redis_load "$1" get c50 $((warmup / 3)) >/dev/null
  redis_load "$1" set c200 $((warmup / 3)) >/dev/null
  redis_load "$1" get c200 $((warmup / 3)) >/dev/null
  redis_load "$1" set P16 "$warmup" >/dev/null
  redis_load "$1" get P16 "$warmup" >/dev/null
}

# A leader that resumed too late has lost leadership, and would only forward requests.
must_lead() { # NAME
  case "$1" in ratis*) return ;; esac
  [ "$("$client" -p "${ports[$1]}" ROLE | head -n 1)" = master ] || {
    echo "$1 has another leader than at the beginning: its figures are not those of a leader" >&2
    exit 1
  }
}

# One turn. Its sample: "round system what load throughput p50 p99 cpu", with latencies in milliseconds, and the processor
# time of all three nodes per request in microseconds.
turn() { # NAME set|get|kept|hset|… LOAD
  local count="$requests" all before result system="${1%%-*}" what="$2"
  # Pipelined requests are faster, so there are more of them: half a second would be too short for a measurement.
  if [ "$3" = P16 ]; then count=$((10 * requests)); fi
  thaw "$1"
  # Lets the resumed system settle.
  redis_load "${ports[$1]}" set c50 $((requests / 20)) >/dev/null
  # shellcheck disable=SC2086 # words
  before="$(spent ${nodes[$1]})"
  if [ "$what" = kept ]; then
    # SetLoad warms up with a quarter more requests.
    all=$((count + count / 4))
    result="$(bench_exec org.bellwether.bench.SetLoad "${ports[$1]}" "${3#c}" "$count" "$keys" "${keeps[$1]}" 2>"$work/load.log")" || {
      cat "$work/load.log" >&2
      exit 1
    }
  else
    all="$count"
    result="$(redis_load "${ports[$1]}" "$what" "$3" "$count")"
  fi
  # shellcheck disable=SC2086
  result="$result $(awk -v spent=$(($(spent ${nodes[$1]}) - before)) -v all="$all" 'BEGIN { print spent * 10000 / all }')"
  must_lead "$1"
  freeze "$1"
  case "$1" in
    memory-* | rocksdb-* | other-*) if [ "$what" = get ]; then what="get-${1#*-}"; fi ;;
    ratis*)
      system="$1"
      if [ "$what" = get ]; then what=get-linearizable; fi
      ;;
  esac
  echo "$round $system $what $3 $result" | tee -a "$samples" >&2
}

bench_build
for system in $systems; do
  case "$system" in
    redis)
      start_redis
      takes_part redis $((redis_port + 1)) "set get kept $collections" wait "${pids[@]: -3}"
      ;;
    memory | rocksdb) start_bells "$system" "$system" ;;
    ratis) start_ratis ratis netty ;;
    ratis-grpc) start_ratis ratis-grpc grpc ;;
    *)
      echo "unknown system $system; see the head of $0" >&2
      exit 2
      ;;
  esac
done
if [ -n "$against" ]; then
  bell_home="$against"
  build_bell
  start_bells other rocksdb
fi
for ((round = 1; round <= rounds; round++)); do
  for load in "${measured[@]}"; do
    for name in "${turns[@]}"; do
      # shellcheck disable=SC2086 # words
      case " ${loads[$name]} " in *" ${load% *} "*) turn "$name" $load ;; esac
    done
  done
  # The order is reversed in the next round, because the speed of the machine drifts.
  mapfile -t turns < <(printf '%s\n' "${turns[@]}" | tac)
done

{
  echo "## Redis clients, three nodes, 128-byte values, $(date -u +%Y-%m-%d)"
  echo
  echo "$(nproc) cores, $(uname -sr), $rounds rounds of $requests requests for each figure, ten times as many pipelined; $("$benchmark" --version)."
  awk -f "$root/bench/redis-report.awk" "$samples"
} >"$work/report.md"
cat "$work/report.md"
if [ -n "$kept" ]; then cat "$samples" >>"$kept"; fi
if [ -n "$out" ]; then
  { cat "$work/report.md" && echo; } >>"$out"
fi
