# shellcheck shell=dash
# Usage: toolbox.sh ROOTFS PACKAGE STATE [--keep DIRECTORY]... COMMAND...
#
# Runs a command with the host's files, but with the /usr of ROOTFS. The host's own root is at /.host. Called by
# pkg/cluster/host/toolbox.ts in a new mount namespace.
#
# This is shell because it runs between unshare and exec, and calls pivot_root. The shell is the static BusyBox of
# ROOTFS, which has mount and mkdir built in, so the host needs no tools.
set -e
umask 022
rootfs=$1 package=$2 state=$3 new=$1/mnt directory=$PWD
shift 3
mount -t tmpfs -o mode=755 toolbox "$new"
# This keeps the new root out of the recursive bind mounts below.
mount --make-unbindable "$new"
mkdir "$new/usr" "$new/.host"
mount --bind "$rootfs/usr" "$new/usr"
for name in bin sbin lib lib64; do ln -s "usr/$name" "$new/$name"; done
for entry in /* /.[!.]*; do
  if [ ! -d "$entry" ] || [ -e "$new$entry" ] || [ -L "$new$entry" ]; then continue; fi
  if [ -L "$entry" ]; then cp -P "$entry" "$new$entry"; continue; fi
  mkdir "$new$entry"
  # This fails for directories that the user cannot enter, which the command could not use either.
  mount --rbind "$entry" "$new$entry" 2> /dev/null || true
done
# A globally installed npm package is below /usr.
keep() { case $1 in /usr/*) mkdir -p "$new$1"; mount --rbind "$1" "$new$1" ;; esac; }
keep "$package"
keep "$state"
while [ "$1" = --keep ]; do keep "$2"; shift 2; done
cd "$new"
mount --make-private .
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8
unset LD_LIBRARY_PATH LD_PRELOAD NODE_OPTIONS BASH_ENV TAR_OPTIONS
{ read -r _ _ count; read -r more || true; } < /proc/self/uid_map
if [ "$count$more" = 1 ]; then set -- setpriv --seccomp-filter /usr/lib/coxswain/single-id.bpf "$@"; fi
[ -x ".$directory" ] || directory=/
set -- /usr/bin/env --chdir="$directory" -- "$@"
if pivot_root . .host 2> /dev/null; then exec "$@"; fi
# Docker's seccomp profile forbids pivot_root. chroot is enough to build images, but not to run nodes.
mount --move . /
exec chroot . "$@"
