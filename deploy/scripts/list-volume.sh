# shellcheck shell=bash
# Usage: list-volume.sh VOLUME LISTING FIND_ARGUMENT...
#
# Writes the sorted listing of a volume. The arguments for find select what to leave out.
set -o pipefail
volume=$1 listing=$2
shift 2
find "$volume" -xdev "$@" -printf '%y %i %n %s %C@ ./%P\0' | LC_ALL=C sort -z -T "${listing%/*}" -o "$listing"
