#!/bin/bash
# Usage: fetch-oldest-peers.sh DIRECTORY
#
# Makes DIRECTORY a project that has this checkout's build, and the lowest version that package.json allows of each peer
# dependency. Run its programs with "node --preserve-symlinks".
set -euo pipefail
mapfile -t peers < <(node -p "Object.entries(require('./package.json').peerDependencies)
  .map(([name, range]) => name + range.replace('>=', '@')).join('\n')")
npm install --prefix "$1" --ignore-scripts --no-audit --no-fund --loglevel=error "${peers[@]}" > /dev/null
mkdir -p "$1/node_modules/coxswain"
ln -sf -t "$1/node_modules/coxswain" "$PWD"/{package.json,dist,deploy}
