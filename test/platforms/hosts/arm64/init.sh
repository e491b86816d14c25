#!/bin/bash
# The first process of the arm64 guest. It does the part of systemd's work that a cluster needs.
set -e
export PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t cgroup2 cgroup /sys/fs/cgroup
mount -t devtmpfs dev /dev
mount --mkdir -t devpts -o gid=5,mode=620,ptmxmode=666 devpts /dev/pts
mount --mkdir -t tmpfs shm /dev/shm
mount -t tmpfs -o mode=755 run /run
mount --make-rshared /
ln -s /proc/self/fd /dev/fd
ln -s fd/0 /dev/stdin; ln -s fd/1 /dev/stdout; ln -s fd/2 /dev/stderr
echo +cpu +cpuset +memory +pids +io > /sys/fs/cgroup/cgroup.subtree_control
ulimit -Hn 524288
hostname guest
modprobe --all virtio_net virtio_rng tun
# The addresses of QEMU's user networking.
ip -batch - << END
link set lo up
link set eth0 up
address add 10.0.2.15/24 dev eth0
route add default via 10.0.2.2
END
mkdir -p /etc/dropbear
exec tini-static -- dropbear -F -E -R
