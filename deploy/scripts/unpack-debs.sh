# shellcheck shell=bash
# Usage: unpack-debs.sh [--exclude=PATTERN]... TARGET PACKAGE...
#
# Extracts the files of Debian packages into TARGET.
set -e -o pipefail
umask 022
exclusions=()
while [[ $1 == --exclude=* ]]; do
  exclusions+=("$1")
  shift
done
target=$1
shift
for package; do
  dpkg-deb --fsys-tarfile "$package" | tar -x -C "$target" --no-same-owner --no-same-permissions "${exclusions[@]}"
done
