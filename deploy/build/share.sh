#!/bin/bash
# share.sh take NAME DIRECTORY          Copies what this user's clones last kept as NAME. Exits with 1 if there is none.
# share.sh keep NAME DIRECTORY [FILE]   Copies DIRECTORY into the cache, unless FILE in it is the same there.
# share.sh forget NAME...               Removes entries from the cache. Clones keep their copies.
# The cache is $XDG_CACHE_HOME/coxswain, /var/cache/coxswain for root, or ~/.cache/coxswain. Copies are reflinks where
# the file system has them. They are never hard links, through which a write in one clone would reach all others.
set -euo pipefail
umask 022
exec 2> /dev/null
verb=$1 name=$2 directory=${3:-}
if [ -n "${XDG_CACHE_HOME:-}" ]; then there=$XDG_CACHE_HOME/coxswain
elif [ "$(id -u)" = 0 ]; then there=/var/cache/coxswain
else there=${HOME:?}/.cache/coxswain; fi
[ "$verb" != keep ] || (umask 077; mkdir -p "$there")
# Programs from the cache are run, so no other user may be able to write to it.
[ -O "$there" ]
[ -z "$(find -H "$there" -maxdepth 0 -perm /022)" ]
# Two clones may come at once. The lock ends with its process.
if [ -w "$there" ]; then exec 9>> "$there/lock"; else exec 9< "$there/lock"; fi
copy() { # copy FROM TO: completely, or not at all
  rm -rf "$2.new"
  if cp -a --reflink=auto "$1" "$2.new" && rm -rf "$2" && mv "$2.new" "$2"; then return; fi
  rm -rf "$2.new"; exit 1
}
case $verb in
  take) flock --shared 9; [ -d "$there/$name" ]; mkdir -p "$(dirname "$directory")"; copy "$there/$name" "$directory" ;;
  keep) flock 9; [ $# = 4 ] && cmp -s "$directory/$4" "$there/$name/$4" || copy "$directory" "$there/$name" ;;
  forget) flock 9; shift; for name in "$@"; do rm -rf "${there:?}/$name" "$there/$name.new"; done ;;
esac
