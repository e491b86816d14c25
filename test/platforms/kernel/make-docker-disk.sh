#!/bin/bash
# Usage: make-docker-disk.sh IMAGE
#
# Creates a disk for /var/lib/docker, with the node image of this checkout, because the guest has no registry.
set -euo pipefail
image=$(readlink -m "$1"); cd "$(dirname "$(readlink -f "$0")")/../../.."
engine=test/support/docker/engine.sh cache=.coxswain/cache work=$(mktemp -d /var/tmp/coxswain-engine.XXXXXX)
trap '"$engine" stop "$work"; rm -rf --one-file-system "$work"' EXIT; trap 'exit 143' TERM INT
"$engine" start "$work"
node dist/coxswain.cjs cluster node-image
"$engine" in "$work" docker load < $cache/node.tar
rm $cache/node.tar
"$engine" stop "$work"
truncate -s 12G "$image"; mkfs.ext4 -q -F -m 0 -d "$work/docker" "$image"
