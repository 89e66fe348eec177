#!/usr/bin/env bash
# Measures the latency of a SET when the nodes are far apart: alone, and beside 50 clients that send
# scripts of 100 commands. DelayProxy stands before the peer port of each node; the clients reach
# the leader without a delay. $OTHER_BELL can name another checkout, which is measured afterwards.
#
#   [OTHER_BELL=DIR] bench/distance.sh [ROUND_TRIP_MILLIS [SETS [WARMUP_SCRIPTS]]]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$root/bench/nodes.sh"

round_trip="${1:-50}"
sets="${2:-200}"
warmup="${3:-5000}"
script='for field = 1, 100 do redis.call("HINCRBY", KEYS[1], field, 1) end
return redis.call("INCR", KEYS[2])'
# The proxy of a node listens this many ports above its peer port.
proxy=10

start_distant_nodes() {
  local i how=(--new) routes=()
  for i in 1 2 3; do routes+=("$((bell_peer + proxy + i)):$((bell_peer + i))"); done
  (bench_exec org.bellwether.bench.DelayProxy "$round_trip" "${routes[@]}") >"$work/proxy.log" 2>&1 &
  pids+=($!)
  await grep ready "$work/proxy.log" >/dev/null
  for i in 1 2 3; do
    BELLWETHER_NODE_FLAGS="" "$bell_home/bell" serve "${how[@]}" --dir "$data/$bell_name/n$i" \
      --http "127.0.0.1:$((bell_http + i))" --resp "127.0.0.1:$((bell_resp + i))" \
      --peer "127.0.0.1:$((bell_peer + i))" \
      --advertise-peer "127.0.0.1:$((bell_peer + proxy + i))" >"$work/$bell_name-$i.log" 2>&1 &
    pids+=($!)
    await curl -sf "http://127.0.0.1:$((bell_http + i))/readyz" >/dev/null
    how=(--join "127.0.0.1:$((bell_http + 1))")
  done
  await three_voters >/dev/null
}

three_voters() {
  [ "$(curl -sf "http://127.0.0.1:$((bell_http + 1))/v1/cluster" | grep -o '"voter":true' |
    wc -l)" = 3 ] && echo yes
}

# Prints the p50 and p99 of SETs on one connection, as cells of the table.
measure_sets() {
  "$benchmark" -p "$port" -c 1 -n "$sets" -d 128 -t set --csv |
    awk -F'","' '/^"SET/ { printf "%.0f | %.0f", $5, $7; found = 1 } END { exit !found }'
}

scripts_done() {
  "$client" -p "$port" INCRBY scripts 0
}

measure() { # NAME CHECKOUT
  local port=$((bell_resp + 1)) sha load alone beside before begun millis
  bell_name="$1" bell_home="$2"
  build_bell
  start_distant_nodes
  sha="$("$client" -p "$port" SCRIPT LOAD "$script")"
  load=("$benchmark" -p "$port" -c 50 -r 1000 -q)
  "${load[@]}" -n "$warmup" EVALSHA "$sha" 2 hash:__rand_int__ scripts >/dev/null
  alone="$(measure_sets)"
  "${load[@]}" -n 1000000000 EVALSHA "$sha" 2 hash:__rand_int__ scripts >"$work/load.log" 2>&1 &
  pids+=($!)
  before="$(scripts_done)" begun="$(date +%s%3N)"
  beside="$(measure_sets)"
  millis=$(($(date +%s%3N) - begun))
  # redis-benchmark ends at the first error, and a replica would add a round trip.
  kill -0 "${pids[-1]}" && [ "$("$client" -p "$port" ROLE | head -n 1)" = master ] || {
    echo "the scripts have stopped, or the leader has changed" >&2
    tail -n 5 "$work"/*.log >&2
    exit 1
  }
  echo "| $1 | $alone | $beside | $((($(scripts_done) - before) * 1000 / millis)) |"
  stop_all
}

client="$(find_redis redis-cli redis-tools)"
benchmark="$(find_redis redis-benchmark redis-tools)"
need curl curl
bench_build
make_folders "$root/data/bench" distance
echo "| system | SET alone: p50 ms | p99 ms | beside scripts: p50 ms | p99 ms | scripts/s |"
echo "|---|---:|---:|---:|---:|---:|"
measure bellwether "$root"
[ -z "${OTHER_BELL:-}" ] || measure other "$OTHER_BELL"
