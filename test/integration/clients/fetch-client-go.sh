#!/bin/bash
# Downloads upstream's components from conda-forge into .cache/clients (300 MB).
# Does nothing if this version is already there, or if micromamba is not installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
# The comparisons and their lists of known differences assume this version.
package=kubernetes-server=1.34.3
folder=$PWD/.cache/clients
[ "$(cat "$folder/upstream-package" 2> /dev/null)" != "$package" ] && command -v micromamba > /dev/null || exit 0
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
micromamba create -y -q -p "$work/kubernetes" --override-channels -c conda-forge "$package" > /dev/null
mkdir -p "$folder"
for program in kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy; do
  cp "$work/kubernetes/bin/$program" "$folder/$program.new"; mv "$folder/$program.new" "$folder/$program"
done
echo "$package" > "$folder/upstream-package"
