#!/bin/bash
# Usage: build-in-container.sh BUNDLE
#
# The entry point of the builder container, for hosts that cannot build the node image themselves. Writes
# /var/lib/coxswain/cache/node.tar. That directory is a volume, which keeps packages and layers for the next build.
set -euo pipefail
cd "$(dirname "$0")/../../.."

# Archives that are created on Windows have no executable bits.
find deploy -name '*.sh' -exec chmod 755 {} +

# The host's Node.js wrote the V8 code caches. Compiling them here once spares each image from doing it.
if [ -e dist/coxswain/compile.cjs ]; then
  for cache in dist/coxswain/*.cache; do
    node dist/coxswain/compile.cjs "$(basename "$cache" .cache)" > /dev/null || rm -f "$cache"
  done
  node -p '[process.version, process.platform, process.arch].join(" ")' > dist/coxswain/node-version
fi
exec node "dist/$1" cluster node-image --state-dir=/var/lib/coxswain
