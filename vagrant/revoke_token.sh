#!/usr/bin/env bash
# Usage: revoke_token.sh
#
# Deletes the fixed bootstrap token that 1.36.0 and 2.0.0 gave to every cluster. It runs on each "vagrant up", because
# Vagrant provisions an existing VM only on request.
set -euo pipefail
marker=/etc/kubernetes/fixed-token-revoked
if [ -e $marker ] || [ ! -e /etc/kubernetes/admin.conf ]; then exit 0; fi
# After a boot, the API server is still starting.
for _ in $(seq 60); do
  if tokens=$(kubeadm token list --kubeconfig=/etc/kubernetes/admin.conf 2>/dev/null); then
    if [[ $tokens == *123456.1234567890123456* ]]; then
      kubeadm token delete 123456 --kubeconfig=/etc/kubernetes/admin.conf
    fi
    touch $marker
    exit 0
  fi
  sleep 5
done
echo 'warning: cannot check the bootstrap tokens, because the API server does not respond' >&2
