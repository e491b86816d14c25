#!/bin/bash
# Usage: make-system.sh DIR ROOTFS
#
# Writes what an arm64 guest needs besides the nodes' root filesystem ROOTFS to DIR, unless it is there: Debian's kernel,
# an initramfs, root's SSH key, and in DIR/files the kernel's modules, an SSH server, kubectl and an init script.
# debootstrap would have to run in an emulator.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")") out=$(readlink -m "$1") rootfs=$2
files=$out/files inputs=$(cat "$0" "$here/init.sh" | sha256sum)
[ "$(cat "$out/inputs" 2> /dev/null)" != "$inputs" ] || exit 0
rm -rf "$out"/{inputs,key,files,initramfs}
"$here/../../../support/fetch-debian.sh" "$out/packages" trixie arm64 kubectl dropbear-bin libtomcrypt1 libtommath1 \
  '?name(^linux-image-[0-9]) ?reverse-depends(?exact-name(linux-image-cloud-arm64))'
version=$(ls "$out/packages/usr/lib/modules")
cp "$out/packages/boot/vmlinuz-$version" "$out/vmlinuz"
mkdir -p "$files"; cp -al "$out/packages/usr" "$files/"
ln -s usr/lib "$files/lib"
depmod --basedir "$files" "$version"

install -D "$here/init.sh" "$files/usr/sbin/init"
printf '#!/bin/sh\nexec node /opt/node_modules/coxswain/dist/coxswain/start.cjs "$@"\n' | install -D /dev/stdin "$files/usr/bin/coxswain"
ssh-keygen -q -t ed25519 -N '' -C test -f "$out/key"
install -D -m 600 "$out/key.pub" "$files/var/lib/root/.ssh/authorized_keys"
echo /bin/bash | install -D -m 644 /dev/stdin "$files/etc/shells"

install -D "$rootfs/usr/bin/busybox" "$out/initramfs/busybox"
mkdir "$out"/initramfs/{dev,root}
{ printf '#!/busybox sh\n'
  modprobe --dirname "$files" --set-version "$version" --show-depends --all virtio_pci virtio_blk ext4 |
    awk '$1 == "insmod" && !seen[$2]++ {print $2}' | while read -r module; do
      name=$(basename "$module" .xz)
      xz --decompress < "$module" > "$out/initramfs/$name"
      echo "/busybox insmod /$name"
    done
  echo '/busybox mount -t devtmpfs dev /dev && /busybox mount -t ext4 /dev/vda /root'
  echo 'exec /busybox switch_root /root /usr/sbin/init'
} | install /dev/stdin "$out/initramfs/init"
(cd "$out/initramfs" && find . | cpio --quiet --create --format=newc) > "$out/initrd"
echo "$inputs" > "$out/inputs"
