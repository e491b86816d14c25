#!/bin/bash
# Tests kube-proxy's IPVS mode in an emulated VM with Debian's kernel, because few CI kernels have ip_vs. The VM has no
# external network. Requires dist/.
#
# KEEP_LOG=FILE keeps the VM's output. IPVS_PARTS=writer, proxy or modes runs one part, if IPVS_SECONDS is too short for
# all.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
for program in qemu-system-x86_64 ipvsadm ipset conntrack modprobe; do
  command -v "$program" > /dev/null || { echo "run.sh: needs $program; apt-get install qemu-system-x86 ipvsadm ipset conntrack kmod" >&2; exit 1; }
done
cache=$PWD/.cache/ipvs; mkdir -p "$cache"
work=$(mktemp -d); vm=
trap '[ -z "$vm" ] || kill "$vm" 2> /dev/null || true; rm -rf "$work"' EXIT; trap 'exit 143' TERM INT

kernel=$(apt-cache depends linux-image-cloud-amd64 | awk '$1 == "Depends:" {print $2; exit}')
packages=$cache/$kernel
if [ ! -e "$packages/complete" ]; then
  for package in "$kernel" busybox-static; do
    (cd "$work" && apt-get -q -o APT::Sandbox::User=root download "$package" > /dev/null)
    dpkg-deb -x "$work/$package"_*.deb "$packages"
  done
  touch "$packages/complete"
fi

root=$work/root; mkdir -p "$root"/{proc,sys,dev,run,tmp,etc,test/coxswain,usr/bin,usr/sbin,usr/lib64,"usr/lib/$(uname -m)-linux-gnu"}
for name in bin sbin lib lib64; do ln -s "usr/$name" "$root/$name"; done; ln -s ../run "$root/var"
add() { # add FILE...: with the libraries that they load
  local file library
  for file in "$@"; do
    cp -L --parents "$file" "$root" 2> /dev/null || install -D "$file" "$root$file"
    { ldd "$file" 2> /dev/null || true; } | grep -o '/[^ ]*' | while read -r library; do
      [ -e "$root$library" ] || { mkdir -p "$root$(dirname "$library")"; cp -L "$library" "$root$library"; }
    done
  done
}
node=$(readlink -f "$(command -v node)")
add "$node" /usr/sbin/{xtables-nft-multi,nft,ipset,ipvsadm,conntrack} /bin/ip /bin/bash /bin/kmod /usr/lib/*-linux-gnu/xtables/*.so
for family in iptables ip6tables; do for verb in '' -save -restore; do
  ln -s xtables-nft-multi "$root/usr/sbin/$family-nft$verb"; ln -s xtables-nft-multi "$root/usr/sbin/$family$verb"
done; done
ln -s /bin/kmod "$root/usr/sbin/modprobe"
install "$packages/bin/busybox" "$root/usr/bin/busybox"
ln -s bash "$root/usr/bin/sh"; for name in mount cat tail poweroff; do ln -s busybox "$root/usr/bin/$name"; done
modules=lib/modules/${kernel#linux-image-}
from=$packages/$modules
install -D -t "$root/$modules/kernel/drivers/net" "$from"/kernel/drivers/net/{dummy,veth}.ko
cp -r "$from"/kernel/{net,lib,crypto,arch} "$root/$modules/kernel/"
cp "$from"/modules.{builtin,order} "$root/$modules/"
depmod -b "$root" "${kernel#linux-image-}"
cp dist/coxswain/{start.cjs,kube-proxy.cjs,kube-proxy.cache} "$root/test/coxswain/"
test/support/bundle.sh test/platforms/ipvs/guest.ts test/platforms/ipvs/agent.ts --log-level=error --outdir="$root/test" --out-extension:.js=.cjs
cat > "$root/init" << END
#!/bin/sh
export PATH=$(dirname "$node"):/usr/sbin:/usr/bin
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev; mount -t tmpfs run /run
node /test/guest.cjs
poweroff -f
END
chmod +x "$root/init"
(cd "$root" && find . | "$packages/bin/busybox" cpio -o -H newc 2> /dev/null) > "$work/initramfs"

# Meltdown mitigations are off, because they would take most of the emulator's time.
options='console=ttyS0 quiet panic=-1 mitigations=off nokaslr no_timer_check'" parts=${IPVS_PARTS:-writer,proxy,modes}"
log=${KEEP_LOG:-$work/log}; : > "$log"
timeout "${IPVS_SECONDS:-900}" qemu-system-x86_64 -accel tcg -cpu max -smp 1 -m 2048 -nic none -nographic -no-reboot -monitor none -serial "file:$log" \
  -kernel "$packages/boot/vmlinuz-${kernel#linux-image-}" -initrd "$work/initramfs" -append "$options" < /dev/null &
vm=$!
# This runs in the background, because bash handles signals only between foreground commands.
tail --pid="$vm" -n +1 -F "$log" 2> /dev/null & shown=$!
wait "$vm" || true; vm=; wait "$shown" || true
grep -q '^RESULT ok' "$log"
