#!/bin/bash
# Usage: build-packages.sh WORK
#
# Builds the arm64 node archive and node image of this checkout on an x86-64 host, under with-emulator.sh. It writes
# them to WORK/packages, with the installation that they belong to and the programs that the guest would download.
# WORK keeps the nodes' cache, so a second run repeats only what has changed.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")") work=$(readlink -m "$1"); cd "$here/../../../.."
out=$work/packages state=$work/state bundle=$work/packages/coxswain/dist/coxswain.cjs
if cmp -s dist/coxswain.cjs "$bundle" && [ -e "$out/complete" ]; then exit 0; fi
rm -rf "$out"; mkdir -p "$out/coxswain/dist"
cp -a deploy package.json "$out/coxswain/"; cp -a dist/{coxswain,coxswain.cjs,package.json} "$out/coxswain/dist/"

export NODE_OPTIONS="--require=\"$here/as-arm64.cjs\"" XDG_CACHE_HOME=$work/cache
unset COXSWAIN_BUSYBOX

node "$bundle" internal build-images --state-dir="$state" 2>&1 | tee "$work/build.log"
if grep -q '^Warning: ' "$work/build.log"; then echo 'error: the nodes have a lesser component' >&2; exit 1; fi
node deploy/package/build-node-package.ts "$state/cache" "$bundle" "$out" --fast
node "$bundle" node-image --state-dir="$state"
mv "$state/cache/node.tar" "$out/"

node test/support/docker/fetch-node-docker.ts "$out/docker"
mkdir "$out/buildkit"
cp -a "$(node -e 'require("./test/support/buildkit.ts").fetchBuildKit().then(console.log)')" "$out/buildkit/"
touch "$out/complete"
