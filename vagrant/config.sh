#!/usr/bin/env bash
# Usage: config.sh WORKERS NETWORK
#
# Prepares a VM before the packages are installed.
set -euo pipefail

# On the first boot of a cloud image, SSH starts before cloud-init has configured apt. Warnings make it exit with 2.
if command -v cloud-init >/dev/null; then cloud-init status --wait >/dev/null || true; fi

# Pods do not use swap.
swapoff -a
sed -i -r 's/^([^#].*\sswap\s.*)/#\1/' /etc/fstab

# Adds the names of the nodes and the host. The box's own entry maps this node to a loopback address.
sed -i -r '/^127\.0\.[12]\.1\s/d; /\s(m|w[0-9]+)-k8s$/d; /\shost\.coxswain\.internal\s/d' /etc/hosts
echo "$2.10 m-k8s" >>/etc/hosts
for ((i = 1; i <= $1; i++)); do echo "$2.$((100 + i)) w$i-k8s" >>/etc/hosts; done
echo "$2.1 host.coxswain.internal host.docker.internal host.minikube.internal" >>/etc/hosts

# Vagrant uses a first interface, which has the same address on all VMs. The cluster uses the second one.
ip=$(getent hosts "$(hostname)" | cut -d' ' -f1)
for _ in $(seq 60); do ip -4 addr | grep -q "inet $ip/" && exit 0; sleep 1; done
echo "failed: $(hostname) does not have the address $ip" >&2
echo "fix:    run \"vagrant reload $(hostname)\"; if that does not help," \
  "\"vagrant destroy -f $(hostname)\" and \"vagrant up $(hostname)\"" >&2
exit 1
