#!/bin/bash
# Usage: make-docker-disk.sh IMAGE ARCHIVE
#
# Creates a disk for /var/lib/docker with the images of ARCHIVE, which an emulated guest would take minutes to load.
set -euo pipefail
engine=$(dirname "$(readlink -f "$0")")/../../support/docker/engine.sh work=$(mktemp -d /var/tmp/coxswain-engine.XXXXXX)
trap '"$engine" stop "$work"; rm -rf --one-file-system "$work"' EXIT; trap 'exit 143' TERM INT
"$engine" start "$work"
"$engine" in "$work" docker load < "$2"
"$engine" stop "$work"
truncate -s 12G "$1"; mkfs.ext4 -q -F -m 0 -d "$work/docker" "$1"
