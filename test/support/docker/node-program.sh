#!/bin/sh
# Runs the program of the nodes' root filesystem that has the name of the link to this script, with its own libraries.
rootfs=$(dirname "$(readlink -f "$0")")/../../../.coxswain/cache/rootfs
libraries=$rootfs/usr/lib/$(uname -m)-linux-gnu
export XTABLES_LIBDIR="$libraries/xtables"
case ${0##*/} in
  iptables) set -- "$rootfs/usr/sbin/xtables-nft-multi" iptables "$@" ;;
  *) set -- "$rootfs/usr/bin/${0##*/}" "$@" ;;
esac
exec "$libraries"/ld-linux-*.so.* --library-path "$libraries" "$@"
