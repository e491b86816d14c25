# shellcheck shell=bash
# Usage: copy-with-tar.sh PACK_COUNT PACK_ARGUMENT... UNPACK_ARGUMENT...
#
# Pipes one tar into another, and fails if either does. The first gets PACK_COUNT arguments, and the second the rest.
set -o pipefail
pack_count=$1
shift
pack_arguments=("${@:1:pack_count}")
shift "$pack_count"
tar "${pack_arguments[@]}" | tar "$@"
