#!/bin/bash
# fetch-client-go.sh   Downloads Kubernetes' own kubelet, controller manager and scheduler into .cache/clients, from conda-forge: 200 MB. Does nothing if they are
#                      there, or where there is no micromamba to fetch them with.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
folder=$PWD/.cache/clients
[ ! -x "$folder/kube-scheduler" ] && command -v micromamba > /dev/null || exit 0
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
micromamba create -y -q -p "$work/kubernetes" -c conda-forge kubernetes-server > /dev/null
mkdir -p "$folder"
# The scheduler comes last: with it, all are there.
for program in kubelet kube-controller-manager kube-scheduler; do
  cp "$work/kubernetes/bin/$program" "$folder/$program.new"; mv "$folder/$program.new" "$folder/$program"
done
