#!/bin/bash
# Usage: arm64.sh
#
# Builds the arm64 node archive and node image on an x86-64 host. As root of an emulated arm64 machine without an
# external network, it then creates a default cluster from the archive. Requires root, dist/ and Linux 6.7 or later.
# virtual-machine.sh describes KEEP and RESUME.
set -euo pipefail
script=$(readlink -f "$0"); cd "${script%/*}/../../.."
here=$PWD/test/platforms/hosts/arm64 cache=$PWD/.cache/arm64
work=$cache/run key=$cache/system/key packages=$cache/packages files=/opt/files
PATH=$cache/qemu/usr/bin:$PATH
source test/platforms/steps.sh
source test/platforms/virtual-machine.sh
source test/platforms/kernel/cluster-checks.sh
source test/platforms/kernel/image-checks.sh

if [ "${IN_NETWORK:-}" != yes ]; then
  for program in qemu-system-aarch64 depmod cpio ssh; do
    command -v $program > /dev/null || { echo "arm64.sh: needs $program; apt-get install qemu-system-arm kmod cpio openssh-client" >&2; exit 1; }
  done
  if [ -z "$vm" ]; then
    test/platforms/vagrant/fetch-qemu.sh "$cache/qemu" qemu-system-arm qemu-user
    emulator=$(command -v qemu-aarch64) || { echo 'arm64.sh: needs qemu-aarch64; apt-get install qemu-user' >&2; exit 1; }
    "$here/with-emulator.sh" "$emulator" "$here/build-packages.sh" "$cache"
    "$here/make-system.sh" "$cache/system" "$cache/state/cache/rootfs"
  fi
  enter_network "$script"
fi

as_user() { as_root "$@"; }
kubectl() { as_root kubectl "${@@Q}"; }

make_disk() {
  local root=$work/root modules=$work/root/opt/node_modules
  mkdir -p "$modules/coxswain-node-linux-arm64" "$root$files"
  cp -alT "$cache/state/cache/rootfs/" "$root"
  cp -alT --remove-destination "$cache/system/files" "$root"
  cp -al "$packages/coxswain" "$modules/"
  tar -xf "$packages"/coxswain-node-linux-arm64-*.tgz --strip-components=1 -C "$modules/coxswain-node-linux-arm64"
  cp -al "$packages/buildah" "$root$files/"
  write_image_archive "$root$files" "$root/usr/bin/busybox" arm64
  truncate -s 12G "$work/root.img"; mkfs.ext4 -q -F -m 0 -d "$root" "$work/root.img"
  rm -r "$root"
}

boot() {
  start_vm qemu-system-aarch64 -machine virt -cpu cortex-a76 -icount shift=0 \
    -drive "file=$work/root.img,format=raw,if=none,id=root,cache=unsafe" -device virtio-blk-pci,drive=root,romfile= \
    -kernel "$cache/system/vmlinuz" -initrd "$cache/system/initrd" -append 'console=ttyAMA0 quiet panic=-1 mitigations=off'
  step "Debian's arm64 kernel boots" eventually accepts_login
}

# A cluster that built its nodes would print another first phase.
create_from_archive() { as_root coxswain create --offline "$@" 2>&1 | tee /dev/stderr | grep 'root filesystem and images'; }

nodes_describe_the_guest() { # nodes_describe_the_guest COUNT
  local info='{.status.nodeInfo.architecture} {.metadata.labels.kubernetes\.io/arch} {.status.nodeInfo.kernelVersion}'
  kubectl get nodes -o "jsonpath={range .items[*]}$info{\"\\n\"}{end}" | tee /dev/stderr |
    grep -cxF "arm64 arm64 $(as_root uname -r)" | grep -x "$1"
}

# Debian's BusyBox lacks these commands.
busybox_is_complete() { run_to_end applets 'pgrep sh && nice nohup printenv PATH' | grep -x Completed; }

begin_run
step "the guest's disk" make_disk
boot
step 'coxswain doctor' as_root coxswain doctor
step 'coxswain create' create_from_archive --driver=namespaces
step 'three nodes report arm64 and the kernel of the guest' nodes_describe_the_guest 3
check_cluster
step 'the built-in busybox has all its commands' busybox_is_complete
check_images
step 'coxswain save' as_root coxswain save saved.snapshot
power_off
