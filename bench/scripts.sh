#!/usr/bin/env bash
# Measures two short scripts beside Redis (one primary and two replicas, appendfsync always), each on one hot key and on many
# keys: a rate limiter with 50 connections, and a lock with 9,900. The systems take turns, and the median of the rounds counts.
# $OTHER_BELL can name another checkout, whose cluster then takes turns too.
#
#   [OTHER_BELL=DIR] bench/scripts.sh [ROUNDS [REQUESTS]]
set -euo pipefail

root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)"
. "$root/bench/nodes.sh"

rounds="${1:-3}"
requests="${2:-60000}"
declare -A script sha port processes
script[limiter]='local count = redis.call("INCR", KEYS[1])
if count == 1 then redis.call("PEXPIRE", KEYS[1], ARGV[1]) end
return count'
script[lock]='if redis.call("SET", KEYS[1], "owner", "NX", "PX", ARGV[1]) then return 1 end
return 0'
declare -A connections=([limiter]=50 [lock]=9900) millis=([limiter]=3600000 [lock]=100)
# More requests for the lock, because its time includes opening the connections.
declare -A count=([limiter]=$requests [lock]=$((3 * requests)))

add_cluster() { # NAME
  bell_name="$1"
  build_bell
  start_bell
  port[$1]=$((bell_resp + leader))
  processes[$1]="$(pgrep -P "${pids[-1]}")"
  systems+=("$1")
}

ulimit -n 16384
need pgrep procps
make_folders "$root/data/bench" scripts
server="$(find_redis redis-server redis-server)"
client="$(find_redis redis-cli redis-tools)"
benchmark="$(find_redis redis-benchmark redis-tools)"
start_redis
systems=(redis)
port[redis]=$((redis_port + 1))
processes[redis]="${pids[*]}"
add_cluster bellwether
port[replica]=$((bell_resp + leader % 3 + 1))
processes[replica]="${processes[bellwether]}"
if [ -n "${OTHER_BELL:-}" ]; then
  bell_home="$OTHER_BELL"
  bell_http=$((bell_http + 40)) bell_peer=$((bell_peer + 40)) bell_resp=$((bell_resp + 40))
  add_cluster other
fi
for system in "${systems[@]}"; do
  for name in limiter lock; do sha[$name]="$("$client" -p "${port[$system]}" SCRIPT LOAD "${script[$name]}")"; done
done

# Prints the rate, and the processor time of all three servers for one request in microseconds.
# shellcheck disable=SC2086 # processes are words
measure() { # SYSTEM SCRIPT KEYS
  local before rate
  before="$(spent ${processes[$1]})"
  rate="$("$benchmark" -p "${port[$1]}" -c "${connections[$2]}" -n "${count[$2]}" -r "$3" --csv \
    EVALSHA "${sha[$2]}" 1 "$2:__rand_int__" "${millis[$2]}" | awk -F'","' 'NR > 1 { print $2 }')"
  echo "$rate $((($(spent ${processes[$1]}) - before) * 100000 / ${count[$2]}))" | awk '{ print $1, $2 / 10 }'
}

for ((round = -1; round <= rounds; round++)); do
  # The first two rounds let the JVMs compile.
  [ "$round" -gt 0 ] && into="$work/round" || into="$work/warmup"
  for name in limiter lock; do
    for keys in 1 100000; do
      for system in "${systems[@]}"; do measure "$system" "$name" "$keys" >>"$into-$name-$keys-$system"; done
      [ "$name" = lock ] || measure replica "$name" "$keys" >>"$into-$name-$keys-replica"
    done
  done
  # Each round begins with another system.
  systems=("${systems[@]:1}" "${systems[0]}")
done

echo "| script | connections | keys | system | requests/s | processor µs | requests/s in each round |"
echo "|---|---:|---:|---|---:|---:|---|"
for name in limiter lock; do
  for keys in 1 100000; do
    for system in redis bellwether replica other; do
      samples="$work/round-$name-$keys-$system"
      [ -f "$samples" ] || continue
      echo "| $name | ${connections[$name]} | $keys | $system | $(median "$samples" 1 | cut -d . -f 1) |" \
        "$(median "$samples" 2) | $(cut -d . -f 1 "$samples" | xargs) |"
    done
  done
done
