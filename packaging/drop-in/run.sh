#!/bin/sh
# The command of Bitnami's image. A link would let a user's own /run.sh overwrite its target.
exec docker-entrypoint.sh redis-server "$@"
