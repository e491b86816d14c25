# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
kubeadm upgrade plan
kubeadm upgrade apply --yes "$(node_field .status.nodeInfo.kubeletVersion)"
systemctl daemon-reload
systemctl restart kubelet
# With upstream's threshold, a nearly full disk on the host would evict the pods.
eventually prints '"nodefs.available":"0%"' kubelet_config
