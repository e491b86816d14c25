#!/bin/sh
# Runs the iptables of the nodes' root filesystem, with its own libraries.
rootfs=$(dirname "$(readlink -f "$0")")/../../../.coxswain/cache/rootfs
libraries=$rootfs/usr/lib/$(uname -m)-linux-gnu
export XTABLES_LIBDIR="$libraries/xtables"
exec "$libraries"/ld-linux-*.so.* --library-path "$libraries" "$rootfs/usr/sbin/xtables-nft-multi" iptables "$@"
