#!/bin/bash
# confine.sh COPY CACHE COMMAND...
# Runs a command in COPY, which appears as /mnt. Mutated code can delete or kill the wrong thing, so the command runs as
# "nobody" in its own namespaces. It can write only to CACHE and to its own temporary directories.
set -euo pipefail

if [ $$ != 1 ]; then
  exec setpriv --pdeathsig KILL unshare --mount --pid --net --ipc --fork --kill-child --mount-proc bash "$0" "$@"
fi

copy=$1 cache=$2
shift 2
ip link set lo up
for directory in node_modules dist; do mount --bind "$directory" "$copy/$directory"; done
mount --bind "$cache" "$copy/.cache"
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
