#!/usr/bin/env bash
# Usage: install_pkg.sh [Main]
#
# Installs kubeadm, kubelet, kubectl, crictl and containerd. With "Main", also installs etcdctl.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive
packages=()
# The directory is emptied whenever a new package is uploaded.
if [ ! -e /var/cache/coxswain/installed ]; then packages+=(/var/cache/coxswain/*.deb); fi
if [ "${1:-}" = Main ] && ! command -v etcdctl >/dev/null; then packages+=(etcd-client); fi
if [ ${#packages[@]} -gt 0 ]; then
  apt-get -q update
  apt-get -q -o DPkg::Lock::Timeout=600 install -y --reinstall --allow-downgrades --no-install-recommends "${packages[@]}"
  touch /var/cache/coxswain/installed
fi
kubeadm version
systemctl enable kubelet

# The first import takes a while. Without this step, kubeadm would wait for it silently.
echo 'importing the images'
systemctl start coxswain-images
