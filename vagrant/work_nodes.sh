#!/usr/bin/env bash
# Usage: work_nodes.sh NETWORK
#
# Joins this VM to the cluster.
set -euo pipefail
# kubeadm keeps the progress file until join has finished, so an interrupted join is resumed.
if [ ! -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/tmp/kubeadm-progress.json ]; then
  kubeadm join --token 123456.1234567890123456 \
    --discovery-token-unsafe-skip-ca-verification "$1.10:6443" --timeout 30m
fi
