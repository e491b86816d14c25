#!/bin/bash
# Usage: make-system.sh DIR
#
# Creates the disk, kernel and initramfs of a stock Debian 13 in DIR, unless they exist. The system has systemd,
# AppArmor, Docker, Podman, an NFS server and the user "dev". That user and root accept the SSH key DIR/key. The engines
# and the server do not start at boot, because they would load the modules that a cluster needs.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")"); mkdir -p "$1"; out=$(readlink -f "$1")
root=$out/root inputs=$(cat "$0" "$here/../cgroup2/debian-root.sh" | sha256sum)
[ "$(cat "$out/inputs" 2>/dev/null)" != "$inputs" ] || exit 0
rm -f "$out"/{inputs,key,system.img}
"$here/../cgroup2/debian-root.sh" "$root" linux-image-amd64 initramfs-tools zstd openssh-server libpam-systemd \
  dbus-user-session polkitd uidmap apparmor docker.io docker-cli curl nfs-kernel-server podman crun passt aardvark-dns \
  nftables
rm "$root/usr/sbin/policy-rc.d"
chroot "$root" useradd --uid 1000 --no-create-home --shell /bin/bash --groups docker dev
ssh-keygen -q -t ed25519 -N '' -C test -f "$out/key"
install -m 644 "$out/key.pub" "$root/etc/ssh/authorized_keys"
echo 'AuthorizedKeysFile /etc/ssh/authorized_keys' >"$root/etc/ssh/sshd_config.d/test.conf"
echo stock >"$root/etc/hostname"; echo '127.0.0.1 localhost stock' >"$root/etc/hosts"
printf '/dev/vda / ext4 defaults 0 0\n/dev/vdb /home ext4 defaults 0 0\n' >"$root/etc/fstab"
# The addresses of QEMU's user networking.
printf '[Match]\nName=en*\n[Network]\nAddress=10.0.2.15/24\nGateway=10.0.2.2\n' >"$root/etc/systemd/network/test.network"
chroot "$root" systemctl -q enable systemd-networkd.service
chroot "$root" systemctl -q disable docker.service docker.socket containerd.service systemd-networkd-wait-online.service \
  nfs-server.service nfs-blkmap.service nfs-client.target rpcbind.service rpcbind.socket podman.service podman.socket \
  podman-restart.service podman-auto-update.service podman-auto-update.timer podman-clean-transient.service
chroot "$root" systemctl -q mask apt-daily.timer apt-daily-upgrade.timer
cp "$root"/boot/vmlinuz-* "$out/vmlinuz"; cp "$root"/boot/initrd.img-* "$out/initrd"
truncate -s 8G "$out/system.img"; mkfs.ext4 -q -F -m 0 -d "$root" "$out/system.img"
rm -rf --one-file-system "$root"; echo "$inputs" >"$out/inputs"
