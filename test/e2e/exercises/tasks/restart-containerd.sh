# shellcheck shell=bash disable=SC2154 # ../prelude.sh runs first
restart_containerd
kubectl logs -n kube-system "kube-apiserver-$HOSTNAME" --tail=1
