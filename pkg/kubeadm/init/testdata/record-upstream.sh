#!/bin/bash
# Usage: record-upstream.sh KUBEADM
#
# Records the files and objects that upstream's kubeadm writes for config.yaml. It needs root, for a dry run without a
# network. To get KUBEADM, run "micromamba create -p DIR -c conda-forge kubernetes-node=1.34.3".
set -euo pipefail
kubeadm=$(readlink -f "$1")
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

record() {
  KUBEADM_INIT_DRYRUN_DIR=$work unshare --net "$kubeadm" init --config config.yaml --dry-run --skip-phases=preflight |
    awk '/^\[/ { attached = 0 } /^$/ { attached = 0 } attached { print }
      /^\[dryrun\] Attached object/ && previous ~ /action CREATE/ { print "=== object"; attached = 1 }
      { previous = $0 }'
  for file in "$work"/*.{yaml,conf,env}; do
    echo "=== ${file##*/}"
    cat "$file"
  done
  echo "=== init-defaults"
  unshare --net "$kubeadm" config print init-defaults
}

record | sed -E -e 's/LS0tLS1CRUdJTi[A-Za-z0-9+/=]+/PEM/' -e 's/^(  expiration:) .*/\1 TIME/' > upstream.txt
