#!/bin/bash
# Usage: make-image.sh WORK PACKAGE.deb
#
# Creates WORK/mirror, a stand-in for the directory of Debian's cloud images. Its image has PACKAGE and its container
# images preinstalled. An emulated VM would take half an hour to install them, and has no network for the dependencies.
# Requires root, but neither loop devices nor grub-install. An existing image with the same inputs is kept.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")") work=$(readlink -f "$1") package=$(readlink -f "$2")
root=$work/root image=$work/image.raw inputs=$(cat "$0" "$here/make-base.sh" "$package" | sha256sum)
[ "$(cat "$work/debian13.inputs" 2>/dev/null)" != "$inputs" ] || exit 0
# A private mount namespace ensures that no mount outlives the script.
[ "${IN_NAMESPACE:-}" = yes ] || IN_NAMESPACE=yes exec unshare --mount --propagation private -- "$0" "$work" "$package"

echo 'image: the base system'
IN_NAMESPACE='' "$here/make-base.sh" "$work/base" >"$work/image.log" 2>&1
rm -rf --one-file-system "$root" "$image" "$work/mirror"; mkdir -p "$root" "$work/mirror"
# Changes go to an in-memory overlay, so the base stays unchanged.
mount -t tmpfs -o size=6G,mode=755 tmpfs "$root"; mkdir "$root"/{upper,temporary,whole}
mount -t overlay -o "lowerdir=$work/base/root,upperdir=$root/upper,workdir=$root/temporary" overlay "$root/whole"
layers=$root root=$root/whole

echo 'image: the package'
mkdir -p "$root/var/cache/coxswain"; cp "$package" "$root/var/cache/coxswain/"
chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive LC_ALL=C \
  dpkg --install "/var/cache/coxswain/$(basename "$package")" >>"$work/image.log" 2>&1
rm "$root/usr/sbin/policy-rc.d"; touch "$root/var/cache/coxswain/installed"
# The VMs cannot pull, so their pods need the built-in nginx.
echo COXSWAIN_OFFLINE=1 >>"$root/etc/default/coxswain"
# systemd would copy this ID to every VM, and DHCP would then give them all the same address.
rm -f "$root/var/lib/dbus/machine-id"

echo 'image: the container images'
state=$(mktemp -d) # a private /run, and a containerd whose root is that of the image
mount -t tmpfs tmpfs /run
mkdir -p "$root/var/lib/containerd"
mount -t tmpfs -o size=4G tmpfs "$root/var/lib/containerd" # Container layers cannot be stored on an overlay.
echo 'disabled_plugins = ["io.containerd.grpc.v1.cri"]' >"$state/config.toml"
containerd --config "$state/config.toml" --root "$root/var/lib/containerd" --state /run/containerd --address /run/containerd/containerd.sock >>"$work/image.log" 2>&1 &
containerd=$!
for _ in $(seq 300); do ctr version >/dev/null 2>&1 && break; sleep 0.1; done
for archive in "$root"/usr/lib/coxswain/images/*.tar; do ctr -n k8s.io images import "$archive" >>"$work/image.log"; done
kill $containerd; wait $containerd || true
umount /run; rm -r "$state"

echo 'image: the disk'
truncate -s 4G "$image"
# One partition starts at 1 MiB. GRUB's boot sector precedes the partition table, and its core image follows it.
python3 - "$image" <<'END'
import os, struct, sys
sectors, start = os.path.getsize(sys.argv[1]) // 512, 2048
entry = struct.pack('<B3sB3sII', 0x80, b'\xfe\xff\xff', 0x83, b'\xfe\xff\xff', start, sectors - start)
with open(sys.argv[1], 'r+b') as disk:
    disk.seek(440)
    disk.write(os.urandom(4) + b'\0\0' + entry + b'\0' * 48 + b'\x55\xaa')
END
mkfs.ext4 -q -F -L VMROOT -O ^metadata_csum_seed,^orphan_file -m 0 -d "$root" -E offset=1048576,lazy_itable_init=1,lazy_journal_init=1 "$image" $((4 * 1024 - 2))M
dd if="$root/usr/lib/grub/i386-pc/boot.img" of="$image" bs=440 count=1 conv=notrunc status=none
dd if="$root/boot/grub/core.img" of="$image" bs=512 seek=1 conv=notrunc status=none
qemu-img convert -O qcow2 "$image" "$work/mirror/debian-13-generic-amd64.qcow2"
(cd "$work/mirror" && sha512sum -- *.qcow2 >SHA512SUMS)
umount -l "$root" "$layers"; rmdir "$layers"
rm -f "$image"
echo "$inputs" >"$work/debian13.inputs"
