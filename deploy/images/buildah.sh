#!/bin/bash
# Usage: buildah.sh NETWORK [SOURCE TARGET OPTIONS]... -- COMMAND...
#
# Runs a command in a root filesystem of its own, which has the given bind mounts, and the files of the tar archive on
# descriptor 3. NETWORK is the network namespace of RUN steps. Everything is killed when the standard input closes.
# pkg/cluster/builder/builder-sandbox.ts starts it in the toolbox, as PID 1 of new namespaces.
#
# This is shell because it calls pivot_root. Buildah needs a newer libc than the nodes have, and executes itself, so it
# cannot run through a loader.
set -euo pipefail
umask 022
network=$1
shift

# Any directory would do that has none of the sources below it.
mount -t tmpfs -o mode=755 builder /.host/proc
cd /.host/proc
mkdir -p dev proc sys run tmp
ln -s usr/bin usr/sbin usr/lib usr/lib64 .
tar -xf - <&3
exec 3<&-

while [ "$1" != -- ]; do
  mount --mkdir -o "$3" -- "$1" ".$2"
  shift 3
done
shift

: > run/network
mount --no-canonicalize --bind "$network" run/network
mount --rbind /dev dev
mount -t tmpfs -o nosuid,nodev shm dev/shm
mount --rbind /sys sys
# Steps get no cgroups, but crun rejects a host that mixes both versions.
mount -t tmpfs cover sys/fs/cgroup
mount -t cgroup2 -o ro builder sys/fs/cgroup
# init-node.sh explains this variable.
LIBMOUNT_FORCE_MOUNT2=always mount -t proc -o "$PROC_OPTIONS" builder proc

# Buildah would give another name the host's address.
hostname localhost

pivot_root . .
exec /usr/bin/busybox env -i PATH=/usr/bin:/opt/bin busybox sh -c '
  busybox umount -l / && cd / && . /etc/environment || exit
  exec 3<&0 < /dev/null
  { read -r _ <&3; while :; do kill -KILL -1; sleep 0.1; done; } > /dev/null 2>&1 &
  "$@" 3<&- 2>&1
  exit
' builder "$@"
