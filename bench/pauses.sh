#!/usr/bin/env bash
# Measures how long heavy commands hold the event loop of one node: see PausesBench.
#
#   bench/pauses.sh [OPTION OF bell serve …]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
. "$root/bench/nodes.sh"

ulimit -n 16384
bench_build
make_folders "$root/data/bench" pauses
start_one_node "$@"
loop="$(dirname "$(grep -l '^node-' "/proc/${pids[0]}"/task/*/comm)")"
(BENCH_HEAP="-Xms2g -XX:+UseSerialGC" bench_exec org.bellwether.bench.PausesBench "$bell_resp" "$loop/schedstat")
