#!/usr/bin/env bash
# Starts a container's command by the conventions of Redis's image. Some Compose files call this
# script by its name.
set -euo pipefail
as_redis=(setpriv --reuid redis --regid redis --clear-groups)

case "${1:--}" in
  -* | *.conf) set -- redis-server "$@" ;;
esac

# A shell stays root, because it may have to read secrets. So does a container without the
# capabilities to change its user.
if [[ "$EUID" = 0 && "$1" =~ ^(redis-server|bell)$ ]] && "${as_redis[@]}" true 2>/dev/null; then
  # Docker creates a missing bind mount for root. A read-only file in it is no reason to stop.
  # The volume of the other image is refused, and must keep its owner.
  [ -e /data/log/ballot ] || find /data ! -user redis -exec chown -h redis {} + || true
  set -- "${as_redis[@]}" "$@"
fi
exec "$@"
