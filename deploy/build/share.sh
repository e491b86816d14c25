#!/bin/bash
# Usage: share.sh take NAME DIRECTORY          Copies the entry NAME to DIRECTORY. Exits with 1 if there is none.
#        share.sh keep NAME DIRECTORY [FILE]   Stores DIRECTORY as NAME, unless FILE in it is unchanged.
#        share.sh forget NAME...               Removes entries. Clones keep their copies.
#
# A download cache that all of a user's clones share: $XDG_CACHE_HOME/coxswain, /var/cache/coxswain for root, or
# ~/.cache/coxswain. Copies are reflinks if the file system supports them. They are never hard links, through which a
# write in one clone would reach all others. This is shell because it runs while dependencies are installed.
set -euo pipefail
umask 022
exec 3>&2 2> /dev/null
verb=$1 name=$2 directory=${3:-}
if [ -n "${XDG_CACHE_HOME:-}" ]; then cache=$XDG_CACHE_HOME/coxswain
elif [ "$(id -u)" = 0 ]; then cache=/var/cache/coxswain
else cache=${HOME:?}/.cache/coxswain; fi
[ "$verb" != keep ] || (umask 077; mkdir -p "$cache")
# Executables are run from the cache, so other users must not be able to write to it.
[ -d "$cache" ]
if [ ! -O "$cache" ] || [ -n "$(find -H "$cache" -maxdepth 0 -perm /022)" ]; then
  echo "Warning: $cache is not used, because other users can write to it; remove it, or set XDG_CACHE_HOME" >&3
  exit 1
fi
# Several clones may use the cache at once. The lock is released when this process exits.
if [ -w "$cache" ]; then exec 9>> "$cache/lock"; else exec 9< "$cache/lock"; fi
copy() { # copy FROM TO: atomically
  rm -rf "$2.new"
  if cp -a --reflink=auto "$1" "$2.new" && rm -rf "$2" && mv "$2.new" "$2"; then return; fi
  rm -rf "$2.new"; exit 1
}
case $verb in
  take) flock --shared 9; [ -d "$cache/$name" ]; mkdir -p "$(dirname "$directory")"; copy "$cache/$name" "$directory" ;;
  keep) flock 9; [ $# = 4 ] && cmp -s "$directory/$4" "$cache/$name/$4" || copy "$directory" "$cache/$name" ;;
  forget) flock 9; shift; for name in "$@"; do rm -rf "${cache:?}/$name" "$cache/$name.new"; done ;;
esac
