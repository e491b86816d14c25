#!/bin/bash
# Usage: run.sh [JEST-ARG...]
#
# Runs the CRI contract tests against containerd, and against Docker with cri-docker, on an offline node. Requires root,
# dist/ and the images ("make images"). CRI_RUNTIMES=docker selects one runtime.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
[ "$(id -u)" = 0 ] || { echo 'run.sh: namespaces and mounts need root' >&2; exit 1; }
[ -e .coxswain/cache/rootfs ] && [ -e .coxswain/cache/layout/index.json ] || make --no-print-directory images
node test/e2e/cri/unpack-docker.ts .cache/cri/cache
# A node can read the checkout only if its state directory is in it.
rootfs=$(readlink -f .coxswain/cache/rootfs) state=$(mktemp -d "$PWD/.cache/cri/XXXXXX")
work=$state/sandbox; mkdir "$work" "$state/cache"; ln -s "$rootfs" "$state/cache/rootfs"
sandbox() { node test/support/sandbox.ts "$1" "$work" "${@:2}"; }
trap 'sandbox stop; rm -rf "$state"' EXIT
trap 'exit 143' TERM INT
sandbox start
export PATH=$PWD/.cache/cri/bin:/usr/local/bin:/usr/sbin:/usr/bin:$PATH
inside() { nsenter -t "$(cat "$work/pid")" -m -n -p -u -i -- "$PWD/deploy/node/join.sh" "$@"; }
echo '192.168.1.50 cri' > "$work/hosts"
sandbox boot-node cri 192.168.1.50
node=$(cat "$work/nodes/cri/pid")
# CRI_WORK is not on an overlay, because runtimes create their own. Jest writes to the checkout, which is
# read-only on nodes.
CRI_WORK=/var/lib/cri TMPDIR=/tmp inside nsenter -t "$node" -m -n -p -u -i -- "$PWD/deploy/node/join.sh" \
  bash -c 'mkdir -p "$CRI_WORK" && mount -o remount,bind,rw "$0" && cd "$0" && exec "$@"' "$PWD" \
  node node_modules/jest/bin/jest.js --selectProjects cri --reporters default ./test/e2e/cri/progress-reporter.cjs \
  --runInBand "$@"
