#!/bin/sh
# Usage: kubelet.sh [FLAG...]
#
# Starts the kubelet as kubeadm's systemd drop-in does. This is shell because kubeadm-flags.env is a shell fragment that
# must be read again before each start.
# shellcheck source=/dev/null
. /var/lib/kubelet/kubeadm-flags.env
# shellcheck disable=SC2086 # the variable holds several flags
exec kubelet --config=/var/lib/kubelet/config.yaml --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
  --kubeconfig=/etc/kubernetes/kubelet.conf $KUBELET_KUBEADM_ARGS "$@"
