#!/bin/bash
# Usage: fetch-programs.sh DIRECTORY
#
# Puts the programs of kind's node image into DIRECTORY/bin, unless they are there. etcd comes from Debian, because
# conda-forge's is too old for kubeadm's probes. The others come from conda-forge.
set -euo pipefail
directory=$1
[ ! -e "$directory/bin/etcd" ] || exit 0
if ! command -v micromamba > /dev/null; then
  echo "error: upstream's programs come from conda-forge; install micromamba" >&2
  exit 1
fi
repository=$(dirname "$(readlink -f "$0")")/../../../..
rm -rf "$directory"
micromamba create -y -q -p "$directory" --override-channels -c conda-forge kubernetes-server=1.34.3 coredns=1.8.4
(cd "$repository" && node test/support/fetch-etcd.ts)
cp "$repository/.cache/etcd-tools/usr/bin/etcd" "$directory/bin/etcd.new"
mv "$directory/bin/etcd.new" "$directory/bin/etcd"
