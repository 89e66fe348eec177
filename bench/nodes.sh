# Sourced by the benchmarks that start servers from the shell: starts them, waits for them, stops them.
#
# The caller has set `root`. This script creates `work` (logs and samples) and `data` (data of the servers, on the disk
# to be measured), and deletes both at the end.
pids=()
work=""
data=""

make_folders() { # DIR NAME
  work="$(mktemp -d "${TMPDIR:-/tmp}/bell-$2.XXXXXX")"
  data="$1/$2-$$"
  mkdir -p "$data"
  trap 'stop_all; rm -rf "$work" "$data"' EXIT
  trap 'exit 130' INT TERM
}

stop_all() {
  local pid
  for pid in ${pids[@]+"${pids[@]}"}; do kill "$pid" 2>/dev/null || true; done
  for pid in ${pids[@]+"${pids[@]}"}; do wait "$pid" 2>/dev/null || true; done
  pids=()
}

# Repeats a command until it prints something, and prints that.
await() {
  local i answer
  for ((i = 0; i < 300; i++)); do
    answer="$("$@" 2>/dev/null || true)"
    if [ -n "$answer" ]; then
      echo "$answer"
      return
    fi
    sleep 0.2
  done
  echo "waited in vain for: $*" >&2
  tail -n 5 "$work"/*.log >&2
  return 1
}

# Builds the program first, so that no waiting time includes the build.
build_bell() {
  "$root/bell" version >"$work/build.log" 2>&1 || {
    cat "$work/build.log" >&2
    exit 1
  }
}

bell_http=17401
bell_peer=17501
bell_resp=16401

# Starts three new nodes, and sets `leader` to the number of the leader.
bell_name=bellwether
start_bell() { # [OPTION OF bell dev …]
  BELLWETHER_NODE_FLAGS="" "$root/bell" dev --fresh --dir "$data/$bell_name" --http-port $((bell_http + 1)) \
    --resp-port $((bell_resp + 1)) --peer-port $((bell_peer + 1)) "$@" >"$work/$bell_name.log" 2>&1 &
  pids+=($!)
  leader="$(await bell_leader)"
}

# Starts a cluster of one node, which serves Redis clients on $bell_resp.
start_one_node() { # [OPTION OF bell serve …]
  "$root/bell" serve --new --dir "$data/$bell_name" --http "127.0.0.1:$bell_http" --peer "127.0.0.1:$bell_peer" \
    --resp "127.0.0.1:$bell_resp" "$@" >"$work/$bell_name.log" 2>&1 &
  pids+=($!)
  await curl -sf "http://127.0.0.1:$bell_http/readyz" >/dev/null
}

bell_leader() {
  sed -n 's/^ready: n\([1-3]\) leads.*/\1/p' "$work/$bell_name.log"
}

# Prints the processor time of whole processes in hundredths of a second, including the kernel.
spent() { # PID…
  local pid
  for pid in "$@"; do cat "/proc/$pid/stat"; done |
    awk '{ sub(/.*\) /, ""); all += $12 + $13 } END { print all }'
}

# Lease reads must be switched on for the cluster.
allow_reads() { # linearizable|lease|local
  if [ "$1" = lease ]; then
    "$root/bell" lease on --node "127.0.0.1:$((bell_http + leader))" >/dev/null
  fi
}

find_redis() { # PROGRAM PACKAGE
  local place
  command -v "$1" && return
  for place in "${REDIS_HOME:-}" "${REDIS_HOME:-}/bin" "${REDIS_HOME:-}/src"; do
    [ -n "${REDIS_HOME:-}" ] && [ -x "$place/$1" ] && echo "$place/$1" && return
  done
  echo "$1 is needed, and is neither on the PATH nor in \$REDIS_HOME (Debian: apt install $2)" >&2
  exit 2
}

# Runs $benchmark (redis-benchmark) once, with values of 128 bytes and random keys out of $keys. Prints
# "throughput p50 p99", with latencies in milliseconds.
redis_load() { # PORT set|get|hset|… c50|c200|P16 REQUESTS
  local options command value
  printf -v value '%0128d' 0
  # Each collection is one key, with as many elements as there are keys otherwise.
  case "$2" in
    hset) command=(HSET hash field:__rand_int__ "$value") ;;
    lpush) command=(LPUSH list "$value") ;;
    rpop) command=(RPOP list) ;;
    sadd) command=(SADD set member:__rand_int__) ;;
    zadd) command=(ZADD zset __rand_int__ member:__rand_int__) ;;
    zrange) command=(ZRANGE zset $((keys / 4)) $((keys / 4 + 9))) ;;
    xadd) command=(XADD stream MAXLEN '~' "$keys" '*' field "$value") ;;
    *) command=(-t "$2") ;;
  esac
  case "$3" in
    c50) options="-c 50" ;;
    c200) options="-c 200" ;;
    P16) options="-c 50 -P 16" ;;
    *)
      echo "unknown load $3: c50, c200 or P16" >&2
      return 2
      ;;
  esac
  # shellcheck disable=SC2086
  "$benchmark" -h 127.0.0.1 -p "$1" -n "$4" -d 128 -r "$keys" $options --csv \
    "${command[@]}" >"$work/run.out" 2>&1 || {
    cat "$work/run.out" >&2
    return 1
  }
  awk -F'","' -v what="$2" 'index(toupper($1), "\"" toupper(what)) == 1 { print $2, $5, $7; found = 1 }
    END { exit !found }' "$work/run.out" || {
    echo "redis-benchmark measured nothing:" >&2
    cat "$work/run.out" >&2
    return 1
  }
}
