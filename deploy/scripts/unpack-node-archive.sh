# shellcheck shell=sh
# Usage: unpack-node-archive.sh BUSYBOX ARCHIVE TARGET ZSTD_COMMAND...
#
# Extracts an archive of the node package with that package's own tools. zstd also reads gzip.
# shellcheck disable=SC3040 # The shell is BusyBox, which has pipefail.
set -o pipefail
umask 0
busybox=$1 archive=$2 target=$3
shift 3
# Without root, BusyBox sets a mode only when it creates an entry. The flag makes it do the same for root.
"$@" -dc < "$archive" | "$busybox" tar --no-same-permissions -xof - -C "$target"
