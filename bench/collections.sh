#!/usr/bin/env bash
# Measures the state machine's time per command on collections of different sizes, in both storages: see CollectionsBench.
#
#   bench/collections.sh [DIR]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

mkdir -p "${1:-$root/data/bench}"
folder="$(mktemp -d "${1:-$root/data/bench}/collections-XXXX")"
trap 'rm -rf "$folder"' EXIT
(BENCH_HEAP="${BENCH_HEAP:--Xmx2g}" bench_java CollectionsBench "$folder")
