# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
systemctl disable --now kubelet
prints 'disabled.*inactive \(dead\)' systemctl status kubelet
eventually prints NotReady kubectl get node "$HOSTNAME"
systemctl enable --now kubelet
