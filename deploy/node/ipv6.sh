# shellcheck shell=bash
# Sourced by the init scripts of dual-stack clusters.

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
