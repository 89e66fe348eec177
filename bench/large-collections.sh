#!/usr/bin/env bash
# Measures a hash, a list and plain keys of 1,000 bytes each, and a sorted set, on one node whose memory limit is far below
# their size. The files of the tables are dropped from the page cache ten times a second, so reads go to the disk.
#
#   bench/large-collections.sh [ELEMENTS [MEMORY_LIMIT]]
set -euo pipefail

root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)"
. "$root/bench/nodes.sh"

elements="${1:-1000000}"
make_folders "$root/data/bench" large-collections
client="$(find_redis redis-cli redis-tools)"
benchmark="$(find_redis redis-benchmark redis-tools)"
build_bell
start_one_node --memory-limit "${2:-512m}"

# Sends a command for each element, with its number and a random value in place of the two formats.
fill() { # FORMAT
  head -c $((750 * elements)) /dev/urandom | base64 -w 1000 |
    awk -v format="$1\r\n" '{ printf format, NR - 1, $0 }' |
    "$client" -p "$bell_resp" --pipe --pipe-timeout 120 >"$work/fill.log" || {
    tail -n 3 "$work/fill.log" >&2
    return 1
  }
}

drop_cached_files() {
  while sleep 0.1; do
    find "$data" -name '*.sst' -exec sh -c 'for file; do dd if="$file" iflag=nocache count=0; done' sh {} + 2>/dev/null || true
  done
}

measure() { # NAME COMMAND…
  "$benchmark" -p "$bell_resp" -c 50 -n 20000 -r "$elements" --csv "${@:2}" |
    awk -F'","' -v name="$1" 'NR == 2 { printf "| `%s` | %d | %s | %s |\n", name, $2, $5, $7 }'
}

fill 'SET key:%012d %s'
fill 'HSET hash field:%012d %s'
fill 'RPUSH list %012d%s'
fill 'ZADD zset %d %.32s'
echo "$(du -sm "$data/$bell_name/tables" | cut -f 1) MiB in the tables;" \
  "HLEN, LLEN, ZCARD: $(printf 'HLEN hash\nLLEN list\nZCARD zset\n' | "$client" -p "$bell_resp" | xargs)"
drop_cached_files &
pids+=($!)

printf -v value '%01000d' 0
echo "| command | /s | p50, ms | p99, ms |"
echo "|---|---:|---:|---:|"
measure GET GET key:__rand_int__
measure HGET HGET hash field:__rand_int__
measure ZCOUNT ZCOUNT zset 0 __rand_int__
measure SET SET key:__rand_int__ "$value"
measure HSET HSET hash field:__rand_int__ "$value"
measure LMOVE LMOVE list list LEFT RIGHT
echo "$(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/${pids[0]}/status") MiB of memory at most"
