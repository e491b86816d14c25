#!/bin/bash
# Usage: arm64.sh [PART...]
#
# Builds the arm64 packages on an x86-64 host, and creates clusters from them as root of an emulated arm64 machine
# without an external network. Requires root, dist/ and Linux 6.7 or later. The parts are:
#
#   archive   The node archive runs a default cluster, which loads and builds images, and is saved and restored.
#   image     The node image runs a quick cluster in Docker, which loads an image from there.
#
# The default is both. virtual-machine.sh describes KEEP and RESUME.
set -euo pipefail
script=$(readlink -f "$0"); cd "${script%/*}/../../.."
here=$PWD/test/platforms/hosts/arm64 cache=$PWD/.cache/arm64
work=$cache/run key=$cache/system/key packages=$cache/packages files=/opt/files
PATH=$cache/qemu/usr/bin:$PATH
[ $# -gt 0 ] || set -- archive image
for part in "$@"; do
  [[ $part =~ ^(archive|image)$ ]] || { echo "arm64.sh: unknown part $part; use archive or image" >&2; exit 2; }
done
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
    test/support/docker/fetch-docker.sh "${COXSWAIN_CACHE:-.cache}" > /dev/null
  fi
  enter_network "$script" "$@"
fi

as_user() { as_root "$@"; }
kubectl() { as_root kubectl "${@@Q}"; }

make_disk() {
  local root=$work/root modules=$work/root/opt/node_modules
  mkdir -p "$modules/coxswain-node-linux-arm64" "$root$files"
  cp -alT "$cache/state/cache/rootfs/" "$root"
  for tree in "$cache/system/files" "$packages/docker"; do cp -alT --remove-destination "$tree" "$root"; done
  cp -al "$packages/coxswain" "$modules/"
  tar -xf "$packages"/coxswain-node-linux-arm64-*.tgz --strip-components=1 -C "$modules/coxswain-node-linux-arm64"
  cp -al "$packages/buildkit" "$root$files/"
  write_image_archive "$root$files" "$root/usr/bin/busybox" arm64
  truncate -s 12G "$work/root.img"; mkfs.ext4 -q -F -m 0 -d "$root" "$work/root.img"
  rm -r "$root"
}

boot() { # boot [QEMU-OPTION...]
  start_vm qemu-system-aarch64 -machine virt -cpu cortex-a76 -icount shift=0 \
    -drive "file=$work/root.img,format=raw,if=none,id=root,cache=unsafe" -device virtio-blk-pci,drive=root,romfile= \
    -kernel "$cache/system/vmlinuz" -initrd "$cache/system/initrd" -append 'console=ttyAMA0 quiet panic=-1 mitigations=off' "$@"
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

restored_cluster_works() { request_nginx; pod_prints loaded $loaded_image loaded; built_image_runs; }

test_archive() {
  boot
  step 'coxswain doctor' as_root coxswain doctor
  step 'coxswain create' create_from_archive --driver=namespaces
  step 'three nodes report arm64 and the kernel of the guest' nodes_describe_the_guest 3
  check_cluster
  step 'the built-in busybox has all its commands' busybox_is_complete
  check_images
  step 'coxswain save' as_root coxswain save saved.snapshot
  step 'coxswain delete' as_root coxswain delete
  step 'coxswain create --from' as_root coxswain create --offline --from saved.snapshot
  step 'the restored cluster serves nginx, and has both images' restored_cluster_works
  step 'coxswain delete, of the restored cluster' as_root coxswain delete
}

start_docker() {
  as_root 'mkdir -p /var/lib/docker && mount /dev/vdb /var/lib/docker && setsid -f dockerd > /var/log/docker.log 2>&1 < /dev/null'
  eventually as_root docker info
}

test_image() {
  step "Docker's images" test/platforms/kernel/make-docker-disk.sh "$work/docker.img" "$packages/node.tar"
  boot -drive "file=$work/docker.img,format=raw,if=none,id=docker,cache=unsafe" -device virtio-blk-pci,drive=docker,romfile=
  step 'Docker starts' start_docker
  step 'coxswain create --driver=docker --quick' as_root coxswain create --offline --driver=docker --quick
  step 'the node reports arm64 and the kernel of the guest' nodes_describe_the_guest 1
  check_cluster
  step 'coxswain load, from docker' loads_image docker
  step 'coxswain delete' as_root coxswain delete
  step 'no container is left' no_container_is_left docker
}

begin_run
step "the guest's disk" make_disk
for part in "$@"; do
  echo "== $part"
  "test_$part"
  power_off
done
