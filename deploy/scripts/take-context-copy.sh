# shellcheck shell=sh
# Usage: take-context-copy.sh CACHE NAME TARGET
#
# Moves the cached copy of a build context to TARGET, and prints its index. Without a usable copy, TARGET/files is
# empty.
cache=$1 name=$2 target=$3
mkdir -p "${target%/*}"
# A copy from an earlier boot may be damaged.
if grep -qsF "$(cat /proc/sys/kernel/random/boot_id)" "$cache/usage.json"; then
  mv "$cache/$name" "$target" 2> /dev/null
fi
if ! cat "$target/index.json" 2> /dev/null || ! rm "$target/index.json"; then
  rm -rf "$target"
fi
mkdir -p "$target/files"
