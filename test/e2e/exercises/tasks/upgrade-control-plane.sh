# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubeadm upgrade plan
kubeadm upgrade apply --yes "$(node_field .status.nodeInfo.kubeletVersion)"
systemctl daemon-reload
systemctl restart kubelet
