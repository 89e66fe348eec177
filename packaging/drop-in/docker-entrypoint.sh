#!/usr/bin/env bash
# Starts a container's command by the conventions of the images of Redis, Valkey and Bitnami. Some
# Compose files call this script by its name.
set -euo pipefail
redis=999:999 bitnami=1001:0

case "${1:--}" in
  -* | *.conf) set -- redis-server "$@" ;;
esac

is_mounted() { # DIRECTORY
  [ -n "$1" ] || return
  grep -E "^([^ ]+ ){4}$1 " /proc/self/mountinfo | grep -qv ' - tmpfs ' || is_mounted "${1%/*}"
}

# Prints the data directory of another image, if it is on a volume. ImageVolumes has the same list.
other_volume() {
  local dir
  for dir in /bitnami/{redis,valkey}/data /var/lib/{redis/data,redis,valkey}; do
    if [ -d "$dir" ] && is_mounted "$dir"; then echo "$dir" && return; fi
  done
  # An empty bind mount of a parent hides the image's directory.
  for dir in /bitnami/{redis,valkey}/data; do
    if is_mounted "$dir" && mkdir -p "$dir"; then echo "$dir" && return; fi
  done
}

# The other image must still be able to use its volume after the way back.
user_of() { # DIRECTORY
  local owner
  owner="$(stat -c %u:%g "$1/bellwether" 2>/dev/null || stat -c %u:%g "$1")"
  case "$1 $owner" in
    /bitnami/*" 999:"*) echo "$redis" ;; # a node of release 0.4.0
    /bitnami/*) echo "$bitnami" ;;
    *" 0:"*) echo "$redis" ;;
    *) echo "$owner" ;;
  esac
}

volume="" user="$redis"
[ -e /data/bellwether ] || volume="$(other_volume)"
[ -z "$volume" ] || user="$(user_of "$volume")"
as_user=(setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups)

# A shell stays root, because it may have to read secrets. So does a container without the
# capabilities to change its user.
programs='^((redis|valkey|redis-stack)-server|bell|/opt/bitnami/.*(-server|/run\.sh))$'
if [[ "$EUID" = 0 && "$1" =~ $programs ]] && "${as_user[@]}" true 2>/dev/null; then
  # Docker creates a missing bind mount for root. A read-only file in it is no reason to stop.
  # The volume of the image for `bell serve` is refused, and must keep its owner.
  [ -e /data/log/ballot ] ||
    find /data ${volume:+"$volume"} ! -user "${user%:*}" -exec chown -h "${user%:*}" {} + || true
  set -- "${as_user[@]}" "$@"
fi
exec "$@"
