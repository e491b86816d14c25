#!/bin/bash
# Downloads upstream's components from conda-forge into .cache/clients (300 MB).
# Does nothing if they already exist or if micromamba is not installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
folder=$PWD/.cache/clients
[ ! -x "$folder/kube-proxy" ] && command -v micromamba > /dev/null || exit 0
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
micromamba create -y -q -p "$work/kubernetes" -c conda-forge kubernetes-server > /dev/null
mkdir -p "$folder"
# kube-proxy comes last: with it, all are there.
for program in kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy; do
  cp "$work/kubernetes/bin/$program" "$folder/$program.new"; mv "$folder/$program.new" "$folder/$program"
done
