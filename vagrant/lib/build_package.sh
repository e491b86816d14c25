#!/usr/bin/env bash
# Builds coxswain.deb on a VM from the coxswain-source.tar.gz next to this script. The images are built from Debian
# packages, and DEBIAN_MIRROR selects another mirror. The build needs 2 GB, so do not run it in /tmp, which is a tmpfs
# in Debian 13.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
here=$(dirname "$(readlink -f "$0")") build=$(dirname "$(readlink -f "$0")")/coxswain-build
apt-get -q update
apt-get -q -o DPkg::Lock::Timeout=600 install -y --no-install-recommends npm jq zstd unzip libjemalloc2 iptables nftables \
  conntrack ipset ipvsadm iproute2 ca-certificates debian-archive-keyring haproxy containerd
# Only the executable is needed.
systemctl disable --now --quiet haproxy.service || true
rm -rf "$build"; mkdir -p "$build/tools"; cd "$build"
tar -xzf "$here/coxswain-source.tar.gz"
# The distributions' Node.js is too old. The npm registry has newer versions as packages.
npm install --prefix tools --no-audit --no-fund --loglevel=error node@24
PATH=$PWD/tools/node_modules/node/bin:$PATH
npm install --no-save --no-audit --no-fund --loglevel=error
deploy/fetch-clients.sh
node dist/coxswain.cjs cluster images
cp "$(deploy/package/build-package.sh .coxswain/cache dist/coxswain.cjs dist/package)" "$here/coxswain.deb"
cd "$here"; rm -rf "$build" coxswain-source.tar.gz
