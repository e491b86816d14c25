#!/bin/bash
# Usage: init-sandbox.sh ROOT [LINK-TARGET LINK-NAME]...
#
# Initializes a cluster's sandbox: mounts ROOT/fstab, creates the given links between cgroup v1 controllers, and creates
# the bridge for the nodes. Creates ROOT/ready when it is done.
#
# This is shell because it runs as the child of PID 1, before /sys and /run exist.
set -euo pipefail
root=$1
shift
. "${0%/*}/cgroups.sh"

umount --lazy /sys
# init-node.sh explains this variable.
LIBMOUNT_FORCE_MOUNT2=always mount --all --fstab "$root/fstab"
link_cgroups '' "$@"
mkdir -p /run/lock /run/netns
hostname lab

ip -batch - << 'END'
link set lo up
link add lab0 type bridge
addr add 192.168.1.1/24 dev lab0
link set lab0 up
route add prohibit default metric 4000
END
echo 1 > /proc/sys/net/ipv4/ip_forward

echo > "$root/ready"
exec sleep infinity
