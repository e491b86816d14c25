#!/bin/bash
# Usage: enter.sh ROOT DIRECTORY SCRIPT [ARG...]
#
# Runs a script of this directory on the system in ROOT, with all changes written to DIRECTORY. Call this in new mount
# and PID namespaces, so that its mounts and processes end with it.
set -euo pipefail
root=$1 folder=$2 script=$3 given=$2/clones/given
shift 3
# A tmpfs is faster to write and to remove, if there is enough memory.
if [ "$(awk '/^MemAvailable/ {print $2}' /proc/meminfo)" -gt 8000000 ]; then mount -t tmpfs -o mode=755 host "$folder"; fi
mkdir -p "$folder"/{written,work,root,clones}; mkdir -m 1777 "$folder/var-tmp"
# This clones the checked-out commit, so uncommitted changes are not tested.
git clone -q --bare "$(git rev-parse --path-format=absolute --git-common-dir)" "$folder/repository.git"
git -C "$folder/repository.git" update-ref refs/heads/main "$(git rev-parse HEAD)"; git -C "$folder/repository.git" symbolic-ref HEAD refs/heads/main
if [ -n "${quick:-}" ]; then
  mkdir -p "$given"/{.cache,.coxswain/cache}
  cp -a node_modules "$given/"; cp -a .cache/clients "$given/.cache/"
  if [ -d .coxswain/cache/debs ]; then cp -a .coxswain/cache/debs "$given/.coxswain/cache/"; fi
fi
mount -t overlay overlay -o "lowerdir=$root,upperdir=$folder/written,workdir=$folder/work" "$folder/root"
cp "test/platforms/hosts/$script" "$folder/root/usr/local/bin/"; cd "$folder/root"; mkdir -p old repository srv/clones
mount --rbind /dev dev; mount -t proc proc proc; mount --rbind /sys sys; mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=1777,nosuid,nodev tmp tmp
mount --bind "$folder/repository.git" repository
# Not on the overlay, because a cluster's containers are overlays themselves.
mount --bind "$folder/clones" srv/clones; mount --bind "$folder/var-tmp" var/tmp
cp -L /etc/resolv.conf etc/resolv.conf
# An installer writes this file, but debootstrap does not.
echo "127.0.0.1 localhost" > etc/hosts
pivot_root . old; umount -l /old; cd /
exec env -i ${home:+HOME="$home"} COXSWAIN_OFFLINE=1 TERM=dumb PATH=/usr/local/bin:/usr/bin:/bin:/usr/games FOLDER="/srv/clones/${clones:-}" THEN="${THEN:-}" \
  ALL_COMMANDS="${all_commands:-}" ${NODE_EXTRA_CA_CERTS:+NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt} bash "/usr/local/bin/$script" "$@"
