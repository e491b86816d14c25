# shellcheck shell=bash
# The network settings of a node, whether it is a set of namespaces or a container.

# Packets for Service addresses that kube-proxy has no rule for must not leave the node. They are dropped and not
# rejected, so that a pod that starts before kube-proxy, as after a boot, connects when it sends its packet again.
add_guard_rules() {
  iptables-restore --noflush -w << END
*filter
:COXSWAIN-GUARD - [0:0]
-A COXSWAIN-GUARD -d $1 -j DROP
-A OUTPUT -o eth0 -j COXSWAIN-GUARD
-A FORWARD -o eth0 -j COXSWAIN-GUARD
COMMIT
${2:-}
END
}

# route_pods SERVICE-RANGE [MORE-TABLES]: prepares the node to route IPv4 for pods. The first rules select the back end
# of iptables: nft if the kernel accepts them, and otherwise legacy until the next boot. Pods such as kube-proxy use the
# back end that has rules.
route_pods() {
  echo 1 > /proc/sys/net/ipv4/ip_forward
  echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
  if ! add_guard_rules "$@"; then
    mount --bind /usr/sbin/xtables-legacy-multi /usr/sbin/xtables-nft-multi
    add_guard_rules "$@" || {
      echo 'the kernel supports neither back end of iptables; as root, run "modprobe -a nf_tables nft_compat"' >&2
      return 1
    }
  fi
}

# Enables IPv6 and its forwarding in this network namespace, whatever the host's defaults are. Addresses are unique by
# construction, so duplicate address detection would only delay every new interface.
enable_ipv6() {
  local conf
  if [ ! -d /proc/sys/net/ipv6 ]; then
    echo 'a dual-stack cluster needs IPv6, which is disabled in this kernel' >&2
    return 1
  fi
  for conf in /proc/sys/net/ipv6/conf/*; do
    echo 0 > "$conf/accept_dad"
    echo 0 > "$conf/disable_ipv6"
  done
  echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
}
