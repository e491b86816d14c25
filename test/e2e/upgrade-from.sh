#!/bin/bash
# Usage: upgrade-from.sh CHECKOUT
#
# CHECKOUT is a build of 2.0.0 or of a later release. It creates and stops a default cluster and a quick one. This
# checkout's build must then start and upgrade each, and keep its objects and volumes.
set -euo pipefail
earlier=$(readlink -f "${1:?usage: upgrade-from.sh CHECKOUT}")
cd "$(dirname "$(readlink -f "$0")")/../.."
home=$(mktemp -d /var/tmp/upgrade-XXXXXX)
export COXSWAIN_OFFLINE=1 XDG_STATE_HOME=$home XDG_CACHE_HOME=$home/cache KUBECONFIG=$home/kubeconfig
old() { node "$earlier/dist/coxswain/start.cjs" "$@"; }
new() { node dist/coxswain/start.cjs "$@"; }
trap 'new delete --all > /dev/null && rm -rf "$home"' EXIT

check_data() {
  new kubectl -n sample rollout status deployment web --timeout=3m
  # The pod's status can be from before the restart, and its Service is programmed a little later.
  for _ in $(seq 60); do
    if [ "$(new kubectl -n sample exec deploy/web -- timeout 5 wget -qO- http://web/note.txt)" = kept ]; then return; fi
    sleep 2
  done
  echo "error: the volume's file is not served $1" >&2
  exit 1
}

for type in default quick; do
  if [ $type = quick ]; then old create $type --quick; else old create $type; fi
  old kubectl apply -f test/recorded/stores/29933703/sample.yaml
  old kubectl -n sample rollout status deployment web --timeout=3m
  old kubectl -n sample exec deploy/web -- sh -c 'echo kept > /data/note.txt'
  old stop $type
  new start $type
  check_data 'after the start'
  # A restart is the upgrade of a quick cluster.
  if [ $type = default ]; then
    new upgrade $type
    check_data 'after the upgrade'
  fi
  new stop $type
  new start $type
  check_data 'after a restart'
  new delete $type
  echo "ok: $type cluster"
done
