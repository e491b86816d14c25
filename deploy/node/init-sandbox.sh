#!/bin/bash
# Usage: init-sandbox.sh ROOT ADDRESSES [--keep SOURCE TARGET]... [LINK-TARGET LINK-NAME]...
#
# Initializes a cluster's sandbox: mounts ROOT/fstab, mounts the host's directories again that this has covered, creates
# the given links between cgroup v1 controllers, and creates the bridge for the nodes with the space-separated ADDRESSES.
# Creates ROOT/ready when it is done.
#
# This is shell because it runs as the child of PID 1, before /sys and /run exist.
set -euo pipefail
root=$1 addresses=$2
shift 2
. "${0%/*}/cgroups.sh"
. "${0%/*}/network.sh"

umount --lazy /sys
# init-node.sh explains this variable.
LIBMOUNT_FORCE_MOUNT2=always mount --all --fstab "$root/fstab"
while [ "${1:-}" = --keep ]; do
  mount --mkdir --rbind "$2" "$3"
  shift 3
done
link_cgroups '' "$@"
mkdir -p /run/lock /run/netns
hostname lab

# Without an address of its own, the bridge would change it when a node stops, and the others would lose their gateway.
commands=('link set lo up' 'link add lab0 address 02:63:6f:78:00:01 type bridge')
for address in $addresses; do commands+=("addr add $address dev lab0"); done
commands+=('link set lab0 up' 'route add prohibit default metric 4000')
if [[ $addresses = *:* ]]; then
  enable_ipv6
  commands+=('route add prohibit ::/0 metric 4000')
fi
printf '%s\n' "${commands[@]}" | ip -batch -
echo 1 > /proc/sys/net/ipv4/ip_forward

echo > "$root/ready"

# The kernel reports a prohibited route only once a second, so a program with many connections would wait for minutes.
# Without outbound access, TCP therefore gets resets. uplink-firewall.ts repeats the rule when it replaces the table.
refuse_connections() {
  local rule=(-w -A FORWARD -o lo -p tcp -j REJECT --reject-with tcp-reset)
  iptables-nft "${rule[@]}" || iptables-legacy "${rule[@]}" || return
  ip -batch - <<< $'route add default dev lo table 101\nrule add iif lab0 ipproto tcp lookup 101 priority 101'
}
refuse_connections || true
# The same applies to the packets that a rule rejects, and to IPv6.
for limit in /proc/sys/net/ipv4/icmp_ratelimit /proc/sys/net/ipv6/icmp/ratelimit; do
  [ ! -e $limit ] || echo 0 > $limit || true
done
exec sleep infinity
