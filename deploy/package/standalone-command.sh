#!/bin/sh
# The coxswain command of the standalone archive. It may be called through a symbolic link.
lib=$(dirname "$(readlink -f "$0")")/../lib
export LD_LIBRARY_PATH="${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}$lib/nodejs"
exec "$lib/nodejs/node" "$lib/node_modules/coxswain/deploy/package/command.cjs" "$@"
