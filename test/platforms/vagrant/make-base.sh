#!/bin/bash
# Usage: make-base.sh DIR
#
# Creates a Debian 13 root filesystem like that of the official cloud image: a kernel, GRUB, SSH, cloud-init and netplan,
# but no user and no network configuration. It also has the dependencies of Coxswain's package. It is kept, so that a
# new package does not repeat this work.
set -euo pipefail
mkdir -p "$1"; root=$(readlink -f "$1")/root inputs=$(sha256sum <"$0")
[ "$(cat "$root.inputs" 2>/dev/null)" != "$inputs" ] || exit 0
# A private mount namespace ensures that no mount outlives the script.
[ "${IN_NAMESPACE:-}" = yes ] || IN_NAMESPACE=yes exec unshare --mount --propagation private -- "$0" "$1"

in_root() { chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive LC_ALL=C "$@"; }
# shellcheck disable=SC2016 # apt's own variable
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' | grep -v security | sort | uniq -c | sort -rn | awk 'NR == 1 {print $2}')
rm -rf --one-file-system "$root" "$root.inputs"; mkdir -p "$root"
debootstrap --variant=minbase --include=systemd,systemd-sysv,udev,dbus,openssh-server,sudo,iproute2,kmod,procps,ca-certificates,curl trixie "$root" "$mirror"
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"; chmod 755 "$root/usr/sbin/policy-rc.d"
mount -t proc proc "$root/proc"; mount -t sysfs sys "$root/sys"; mount --rbind /dev "$root/dev"
cp -L /etc/resolv.conf "$root/etc/resolv.conf"
echo "deb $mirror trixie main" >"$root/etc/apt/sources.list"
in_root apt-get -q update
in_root apt-get -q install -y --no-install-recommends initramfs-tools linux-image-cloud-amd64 grub-pc-bin grub-common busybox zstd \
  cloud-init cloud-guest-utils e2fsprogs fdisk netplan.io \
  containerd runc containernetworking-plugins iptables conntrack etcd-client
in_root apt-get -q clean

rm "$root"/etc/ssh/ssh_host_*
echo debian13 >"$root/etc/hostname"; printf '127.0.0.1 localhost\n127.0.1.1 debian13\n' >"$root/etc/hosts"
printf 'LABEL=VMROOT / ext4 noatime,errors=remount-ro 0 1\n' >"$root/etc/fstab"
in_root systemctl mask apt-daily.timer apt-daily-upgrade.timer man-db.timer e2scrub_all.timer fstrim.timer
in_root systemctl enable ssh.service systemd-networkd.service serial-getty@ttyS0.service
: >"$root/etc/resolv.conf"; : >"$root/etc/machine-id"
printf 'virtio_pci\nvirtio_blk\nvirtio_net\nvirtio_scsi\nvirtio_rng\n' >>"$root/etc/initramfs-tools/modules"
sed -i 's/^MODULES=.*/MODULES=list/; s/^COMPRESS=.*/COMPRESS=zstd/' "$root/etc/initramfs-tools/initramfs.conf"
in_root update-initramfs -u
umount -l "$root/proc" "$root/sys" "$root/dev"

kernel=$(basename "$root"/boot/vmlinuz-* | sed 's/^vmlinuz-//')
mkdir -p "$root/boot/grub"
cat >"$root/boot/grub/grub.cfg" <<END
set timeout=0
search --no-floppy --label VMROOT --set=root
linux /boot/vmlinuz-$kernel root=LABEL=VMROOT ro console=ttyS0 mitigations=off quiet
initrd /boot/initrd.img-$kernel
boot
END
printf 'search --no-floppy --label VMROOT --set=root\nset prefix=($root)/boot/grub\nconfigfile /boot/grub/grub.cfg\n' >"$root/tmp/early.cfg"
in_root grub-mkimage -O i386-pc -o /boot/grub/core.img -p '(hd0,msdos1)/boot/grub' -c /tmp/early.cfg \
  biosdisk part_msdos ext2 search search_label configfile normal linux echo boot serial terminal
rm "$root/tmp/early.cfg"
echo "$inputs" >"$root.inputs"
