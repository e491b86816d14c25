#!/bin/bash
# confine.sh COPY NODE_MODULES COMMAND...
# Runs a command in COPY, which appears as /mnt. Mutated code can delete or kill the wrong thing, so the command runs as
# "nobody" in its own namespaces. It can write only to COPY/.cache and to its own temporary directories.
set -euo pipefail

if [ $$ != 1 ]; then
  exec unshare --mount --pid --net --ipc --fork --kill-child --mount-proc bash "$0" "$@"
fi

copy=$1 modules=$2
shift 2
ip link set lo up
mount --bind "$modules" "$copy/node_modules"
mount --bind "$copy/.cache" "$copy/.cache"
findmnt --list --noheadings --output TARGET | while read -r target; do
  case $target in
    /proc* | /sys* | /dev* | "$copy/.cache") ;;
    *) mount -o remount,bind,ro "$target" ;;
  esac
done
mount --rbind "$copy" /mnt
for directory in /tmp /var/tmp /dev/shm /run; do mount -t tmpfs tmpfs "$directory"; done
cd /mnt
# The shell stays, because a process that changes its user is no longer killed with its parent.
setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs env -i PATH="$PATH" HOME=/tmp "$@" &
wait $!
