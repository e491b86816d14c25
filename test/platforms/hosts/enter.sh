#!/bin/bash
# enter.sh ROOT FOLDER   Becomes the newcomer on the system in ROOT. run.sh has given this process namespaces of its own for mounts and processes: what is
# mounted here, and all that the newcomer starts, ends with it. What is written lies in FOLDER.
set -euo pipefail
root=$1 folder=$2 given=$2/clones/given
# In memory, if there is much of it: sooner written, and gone at once.
if [ "$(awk '/^MemAvailable/ {print $2}' /proc/meminfo)" -gt 8000000 ]; then mount -t tmpfs -o mode=755 host "$folder"; fi
mkdir -p "$folder"/{written,work,root,clones}
# A clone of the commit that is checked out: what is not committed is not tried.
git clone -q --bare "$(git rev-parse --path-format=absolute --git-common-dir)" "$folder/repository.git"
git -C "$folder/repository.git" update-ref refs/heads/main "$(git rev-parse HEAD)"; git -C "$folder/repository.git" symbolic-ref HEAD refs/heads/main
if [ -n "$quick" ]; then
  mkdir -p "$given"/{.cache,.coxswain/cache}
  cp -a node_modules "$given/"; cp -a .cache/clients "$given/.cache/"
  if [ -d .coxswain/cache/debs ]; then cp -a .coxswain/cache/debs "$given/.coxswain/cache/"; fi
fi
mount -t overlay overlay -o "lowerdir=$root,upperdir=$folder/written,workdir=$folder/work" "$folder/root"
cp test/platforms/hosts/new-user.sh "$folder/root/usr/local/bin/newcomer"; cd "$folder/root"; mkdir -p old repository srv/clones
mount --rbind /dev dev; mount -t proc proc proc; mount --rbind /sys sys; mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=1777,nosuid,nodev tmp tmp
mount --bind "$folder/repository.git" repository
# Not on the overlay: the containers of a cluster are overlays themselves.
mount --bind "$folder/clones" srv/clones
cp -L /etc/resolv.conf etc/resolv.conf
pivot_root . old; umount -l /old; cd /
exec env -i ${home:+HOME="$home"} COXSWAIN_OFFLINE=1 TERM=dumb PATH=/usr/local/bin:/usr/bin:/bin:/usr/games FOLDER="/srv/clones/${clones:?}" THEN="$THEN" \
  ${NODE_EXTRA_CA_CERTS:+NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt} bash newcomer
