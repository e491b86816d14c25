#!/bin/bash
# run.sh [JEST-ARGS...]   Runs the contract of container runtimes against containerd and against a Docker Engine with cri-docker, on a machine of the lab
# that has no external network. Needs root, dist/ and the images ("make images"). CRI_RUNTIMES=docker runs one of them only.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
[ "$(id -u)" = 0 ] || { echo 'run.sh: namespaces and mounts need root' >&2; exit 1; }
[ -e .coxswain/cache/rootfs ] && [ -e .coxswain/cache/layout/index.json ] || make --no-print-directory images
npx tsx test/e2e/cri/unpack-docker.ts .cache/cri/cache
rootfs=$(readlink -f .coxswain/cache/rootfs) state=$(mktemp -d /tmp/cri.XXXXXX)
work=$state/lab; mkdir "$work" "$state/cache"; ln -s "$rootfs" "$state/cache/rootfs"
stop() {
  local pid; pid=$(cat "$work/pid" 2>/dev/null) || true
  if [ -n "$pid" ] && [ -e "/proc/$pid" ]; then
    kill -KILL "$pid"; for _ in $(seq 1 500); do [ -e "/proc/$pid" ] || break; sleep 0.02; done
  fi
  . deploy/node/cgroups.sh; sweep_cgroups "$(cat "$work/cgroup" 2>/dev/null || true)"
  rm -rf "$state"
}
trap stop EXIT; trap 'exit 143' TERM INT
unshare --mount "$rootfs/usr/bin/busybox" sh deploy/node/toolbox.sh "$rootfs" "$PWD" "$state" "$PWD/deploy/node/lab-up.sh" "$work"
export PATH=$PWD/.cache/cri/bin:/usr/local/bin:/usr/sbin:/usr/bin:$PATH
inside() { nsenter -t "$(cat "$work/pid")" -m -n -p -u -i -- "$PWD/deploy/node/join.sh" "$@"; }
echo '192.168.1.50 cri' > "$work/hosts"
inside "$PWD/deploy/node/node-up.sh" "$work" cri 192.168.1.50
node=$(cat "$work/nodes/cri/pid")
# CRI_WORK is not on an overlay, because a runtime makes its own. Jest writes to the checkout, which nodes may only read.
CRI_WORK=/var/lib/cri TMPDIR=/tmp inside nsenter -t "$node" -m -n -p -u -i -- "$PWD/deploy/node/join.sh" \
  bash -c 'mkdir -p "$CRI_WORK" && mount -o remount,bind,rw "$0" && cd "$0" && exec node node_modules/jest/bin/jest.js --selectProjects cri --reporters default ./test/e2e/cri/progress-reporter.cjs --runInBand "$@"' "$PWD" "$@"
