#!/bin/bash
# Usage: arm64.sh
#
# Builds the arm64 root filesystem and images on an x86-64 host. The CLI believes that it runs on arm64, and qemu-user
# runs every program of the root filesystem. Requires root, dist/, qemu-user-static and Linux 6.7 or later.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
if [ $# = 0 ]; then
  work=$(mktemp -d /var/tmp/coxswain-arm64.XXXXXX)
  trap 'rm -rf --one-file-system "$work"' EXIT
  # In a user namespace, the emulator is registered without changing the host. Only the parent can map all IDs.
  mkfifo "$work"/{unshared,mapped}
  unshare --user --mount --keep-caps sh -c 'echo > "$1/unshared"; cat "$1/mapped"; exec "$0" "$1"' "$0" "$work" &
  cat "$work/unshared" > /dev/null
  for map in uid_map gid_map; do echo '0 0 65536' > "/proc/$!/$map"; done
  : > "$work/mapped"
  wait $!
  exit
fi
work=$1 cache=$1/state/cache
mount -t binfmt_misc binfmt /proc/sys/fs/binfmt_misc
cat /usr/lib/binfmt.d/qemu-aarch64.conf > /proc/sys/fs/binfmt_misc/register
echo "Object.defineProperty(process, 'arch', { value: 'arm64' });" > "$work/arm64.cjs"
# Emulation makes code caches slow to write, so only kubeadm gets one.
mkdir -p "$work/dist/coxswain"; cp -r deploy package.json "$work/"
cp --parents dist/coxswain.cjs dist/coxswain/{start.cjs,compile.cjs,kubeadm.cjs} "$work/"
# The last step, which unpacks the images, cannot run: qemu-user has several threads, so it cannot join a mount namespace.
XDG_CACHE_HOME=$work/cache node --require="$work/arm64.cjs" "$work/dist/coxswain.cjs" cluster images \
  --state-dir="$work/state" 2>&1 | tee "$work/log" || grep -q "reassociate to namespace 'ns/mnt' failed" "$work/log"
grep -q -E '^  ok images +[0-9]' "$work/log"

cp -al "$cache"/commands-*/coxswain* "$cache/rootfs/tmp/"
node=(chroot "$cache/rootfs" /usr/bin/node --snapshot-blob=/usr/lib/coxswain/js/main.blob --max-semi-space-size=1)
[ "$("${node[@]}" -p process.arch)" = arm64 ]
[ -e "$cache/rootfs/tmp/coxswain/kubeadm.cache" ]
"${node[@]}" /tmp/coxswain/start.cjs kubeadm version
echo 'arm64: ok'
