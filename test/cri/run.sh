#!/bin/bash
# run.sh [JEST-ARGS...]   Runs the contract of container runtimes against containerd and against a Docker Engine with cri-docker, on a machine of the lab
# that has no external network. Needs root, dist/ and the images ("make images"). CRI_RUNTIMES=docker runs one of them only.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
[ "$(id -u)" = 0 ] || { echo 'run.sh: namespaces and mounts need root' >&2; exit 1; }
[ -e .coxswain/cache/layout/index.json ] || make --no-print-directory images
programs=$(deploy/lab/fetch-docker.sh .cache)
# A short path: it holds sockets.
work=$(mktemp -d /tmp/cri.XXXXXX)
stop() {
  local pid; pid=$(cat "$work/pid" 2>/dev/null) || true
  if [ -n "$pid" ] && [ -e "/proc/$pid" ]; then
    kill -KILL "$pid"; for _ in $(seq 1 500); do [ -e "/proc/$pid" ] || break; sleep 0.02; done
  fi
  . deploy/lab/cgroups.sh; sweep_cgroups "$(cat "$work/cgroup" 2>/dev/null || true)"
  rm -rf "$work"
}
trap stop EXIT; trap 'exit 143' TERM INT
deploy/lab/lab-up.sh "$work"
inside() { nsenter -t "$(cat "$work/pid")" -m -n -p -u -i -- "$PWD/deploy/lab/join.sh" "$@"; }
echo '192.168.1.50 cri' > "$work/hosts"
inside "$PWD/deploy/lab/node-up.sh" "$work" cri 192.168.1.50
node=$(cat "$work/nodes/cri/pid")
# On the machine's own disk: a runtime lays overlays over its files.
CRI_WORK=/var/lib/cri PATH=${programs:+$programs:}$PATH inside nsenter -t "$node" -m -n -p -u -i -- "$PWD/deploy/lab/join.sh" \
  bash -c 'mkdir -p "$CRI_WORK" && cd "$0" && exec npx jest --selectProjects cri --reporters default ./test/cri/progress-reporter.cjs --runInBand "$@"' "$PWD" "$@"
