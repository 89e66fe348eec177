# shellcheck shell=bash
# What docker-engine and systemd-machines share.

# Runs the calling script again as process 1 of new namespaces, in cgroups below those of the caller, so
# that its limits still hold. Exits when that process, the caller's parent or SIGTERM ends it, and leaves
# nothing running. `DIR/enter COMMAND…` runs a command in those namespaces, and `DIR/enter-network`
# only in their network.
run_in_sandbox() { # DIR "UNSHARE'S OPTIONS" ARGUMENTS…
  local dir="$1" namespaces controller path parent
  read -ra namespaces <<<"$2"
  shift 2
  groups=()
  while IFS=: read -r _ controller path; do
    if [ -n "$controller" ]; then
      parent="/sys/fs/cgroup/${controller#name=}$path"
    else
      parent="$(findmnt -nft cgroup2 -o TARGET)$path" || continue
    fi
    groups+=("$parent/bellwether-test-$$")
    mkdir "${groups[-1]}"
    if [ "$controller" = cpuset ]; then
      cat "$parent/cpuset.cpus" >"${groups[-1]}/cpuset.cpus"
      cat "$parent/cpuset.mems" >"${groups[-1]}/cpuset.mems"
    fi
  done </proc/self/cgroup
  (
    for path in "${groups[@]}"; do echo "$BASHPID" >"$path/cgroup.procs"; done
    exec setpriv --pdeathsig KILL unshare --mount --uts --ipc --cgroup --pid --mount-proc \
      "${namespaces[@]}" --kill-child "$0" "$@"
  ) &
  sandbox=$!
  disown
  printf '#!/bin/sh\nexec nsenter -t %s -m -n --pid=/proc/%s/ns/pid_for_children "$@"\n' $! $! |
    install /dev/stdin "$dir/enter"
  printf '#!/bin/sh\nexec nsenter -t %s -n "$@"\n' $! | install /dev/stdin "$dir/enter-network"
  trap end_sandbox EXIT
  trap exit TERM INT
  while [ -e "/proc/$PPID" ] && [ -e "/proc/$sandbox" ]; do sleep 1; done
  exit
}

end_sandbox() {
  local group
  kill -KILL "$sandbox" 2>/dev/null || true
  for group in "${groups[@]}"; do
    for _ in {1..100}; do
      if find "$group" -depth -type d -exec rmdir {} + 2>/dev/null; then break; fi
      sleep 0.2
    done
  done
}
