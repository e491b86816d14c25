#!/bin/sh
# Usage: kubelet.sh [FLAG...]
#
# Starts the kubelet on a node that release 2.3.0 or older booted, and whose supervisor still names this script. Other
# nodes use units/kubelet.service.
# shellcheck source=/dev/null
. /var/lib/kubelet/kubeadm-flags.env
# In systemd's format, a value with spaces needs no quotes.
extra=
[ ! -e /etc/default/kubelet ] ||
  extra=$(sed -En "s/^\s*KUBELET_EXTRA_ARGS=([\"']?)(.*)\1\s*$/\2/p" /etc/default/kubelet | tail -n 1)
set -f
# shellcheck disable=SC2086 # the variables hold several flags
exec kubelet --config=/var/lib/kubelet/config.yaml --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
  --kubeconfig=/etc/kubernetes/kubelet.conf $KUBELET_KUBEADM_ARGS "$@" $extra
