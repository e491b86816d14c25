#!/bin/bash
# Usage: build-engine.sh NETWORK PROGRAMS DATA SOCKETS
#
# Runs containerd and dockerd in a root filesystem of their own, which has the three directories, and the files of the
# tar archive on descriptor 3. NETWORK is the network namespace of RUN steps. Everything ends when the standard input
# closes, or when a daemon exits. pkg/cluster/builder/engine/engine-process.ts starts it in the toolbox, as PID 1 of new
# namespaces.
#
# This is shell because it calls pivot_root, and reaps processes.
set -euo pipefail
umask 022
network=$1 programs=$2 data=$3 sockets=$4

# Any directory would do that has none of the sources below it.
mount -t tmpfs -o mode=755 builder /.host/proc
cd /.host/proc
mkdir -p dev proc sys usr opt/docker var/lib run/sockets "$data/tmp"
ln -s usr/bin usr/sbin usr/lib usr/lib64 var/lib/tmp .
ln -s ../run var/run
tar -xf - <&3
exec 3<&-

mount --rbind /usr usr
mount --bind "$programs/usr" opt/docker
mount --bind "$data" var/lib
mount --bind "$sockets" run/sockets
: > run/network
mount --no-canonicalize --bind "$network" run/network
mount --rbind /dev dev
# init-node.sh explains this device, and the variable below.
if { mknod -m 666 run/null c 1 3 && true < run/null; } 2> /dev/null; then mount --bind run/null dev/null; fi
LIBMOUNT_FORCE_MOUNT2=always mount -t proc -o "$PROC_OPTIONS" builder proc
LIBMOUNT_FORCE_MOUNT2=always mount -t sysfs -o "$SYSFS_OPTIONS" builder sys
# As root, dockerd would change the host's limits.
mount --bind -o ro proc/sys/kernel proc/sys/kernel
# Steps get no cgroups, but dockerd and crun need to see a hierarchy.
mount -t cgroup2 -o ro builder sys/fs/cgroup
ip link set lo up

pivot_root . .
umount --lazy /
cd /
# The successor of a pinned dockerd may bring a newer C library, which works only with its own loader.
for loader in /opt/docker/lib/*/ld-linux-*; do
  [ ! -e "$loader" ] || mount --bind "$loader" "/usr${loader#/opt/docker}"
done
# shellcheck source=/dev/null
. /etc/environment
ulimit -S -n hard

containerd &
# dockerd would wait a second before its next attempt.
until [ -S /run/sockets/containerd.sock ]; do
  kill -0 $!
  sleep 0.02
done
dockerd &
dockerd=$!
{ cat; kill $dockerd; sleep 10; } <&0 &
wait -n
