#!/bin/bash
# Usage: try-packages.sh DRIVER [CREATE-FLAG...]
#
# Creates a cluster with the installed "coxswain", and runs a pod. It fails if the nodes were built, and not taken from
# the node archive or the node image. The release workflow and its rehearsal run it, each with an empty cache.
set -euo pipefail
log=$(mktemp)
trap 'coxswain delete > /dev/null 2>&1; rm -f "$log"' EXIT
coxswain create --offline --driver="$1" "${@:2}" 2>&1 | tee "$log"
if grep -E 'root filesystem and packages|node image (built|pulled)' "$log"; then
  echo 'error: the cluster did not use the packages of the release' >&2
  exit 1
fi
# Debian's BusyBox lacks these commands.
coxswain kubectl run commands --image=busybox --restart=Never -- nice nohup printenv PATH
coxswain kubectl wait pod/commands --for=jsonpath='{.status.phase}'=Succeeded --timeout=5m
coxswain delete
