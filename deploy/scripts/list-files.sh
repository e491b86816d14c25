# shellcheck shell=bash
# Usage: list-files.sh VOLUME NAMES LISTING
#
# Writes the sorted listing of those files in NAMES that the volume has. The format is that of list-volume.sh.
cd "$1" || exit
# shellcheck disable=SC2185 # The paths come from the file.
find -files0-from "$2" -maxdepth 0 -printf '%y %i %n %s %C@ %p\0' 2> /dev/null | LC_ALL=C sort -z -o "$3"
