#!/bin/bash
# Usage: build-node-image.sh STATE BUNDLE OUT
#
# Writes OUT/coxswain-image-linux-ARCH-VERSION.tar.gz for "docker load", from the cache of the state directory STATE,
# and prints its path. It needs no container engine. pkg/cluster/drivers/docker/image-recipe.ts has the recipe.
set -euo pipefail
version=$(node -p 'require(process.argv[1]).version' "$(dirname "$(readlink -f "$0")")/../../package.json")
archive=$3/coxswain-image-linux-$(node -p process.arch)-$version.tar.gz
mkdir -p "$3"
node "$2" node-image --state-dir="$1" > /dev/null
gzip -n3 < "$1/cache/node.tar" > "$archive.new"
mv "$archive.new" "$archive"
rm "$1/cache/node.tar"
echo "$archive"
