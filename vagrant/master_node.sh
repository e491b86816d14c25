#!/usr/bin/env bash
# Usage: master_node.sh NETWORK [KUBERNETES-VERSION]
#
# Initializes the control plane on this VM.
set -euo pipefail
# kubeadm keeps the progress file until init has finished, so an interrupted init is resumed.
if [ ! -e /etc/kubernetes/admin.conf ] || [ -e /etc/kubernetes/tmp/kubeadm-progress.json ]; then
  # With a control plane endpoint, etcd has one member instead of three, and more control plane nodes can join.
  kubeadm init --token-ttl 1h --skip-token-print \
    --pod-network-cidr=172.16.0.0/16 --apiserver-advertise-address="$1.10" \
    --control-plane-endpoint="$1.10" --timeout 30m ${2:+"--kubernetes-version=$2"}
fi

# Configures kubectl for root and for "vagrant ssh m-k8s". A working kubeconfig is kept, because the user may have added
# contexts.
for home in "$HOME" /home/vagrant; do
  if kubectl --kubeconfig="$home/.kube/config" get --raw /readyz >/dev/null 2>&1; then continue; fi
  mkdir -p "$home/.kube"
  cp /etc/kubernetes/admin.conf "$home/.kube/config"
  chown -R "$(stat -c %u:%g "$home")" "$home/.kube"
done
