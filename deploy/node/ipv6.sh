# shellcheck shell=bash
# Network settings for IPv6, and those that both IP families need. The init scripts and docker/boot.sh source it.

# filter_bridge iptables|ip6tables: makes Services work between the pods of one node. Without br_netfilter, a reply
# would bypass the Service's address translation, so those connections are masqueraded.
filter_bridge() {
  if [ -e /proc/sys/net/bridge ]; then
    echo 1 > "/proc/sys/net/bridge/bridge-nf-call-$1"
  else
    "$1" -w -t mangle -A FORWARD -i cni0 -o cni0 -m conntrack --ctstate DNAT -j MARK --or-mark 0x1000 &&
      "$1" -w -t nat -A POSTROUTING -o cni0 -m mark --mark 0x1000/0x1000 -j MASQUERADE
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
