#!/bin/bash
# Usage: make-docker-disk.sh IMAGE
#
# Creates a disk for /var/lib/docker, as an earlier "coxswain create" leaves it: Coxswain's volume has the build of this
# checkout. The nodes' root filesystem stands in for the official Node.js image, because the guest has no registry.
set -euo pipefail
image=$(readlink -m "$1"); cd "$(dirname "$(readlink -f "$0")")/../../.."
engine=test/support/docker/engine.sh cache=.coxswain/cache work=$(mktemp -d /var/tmp/coxswain-engine.XXXXXX)
trap '"$engine" stop "$work"; rm -rf --one-file-system "$work"' EXIT; trap 'exit 143' TERM INT
"$engine" start "$work"
tar -C $cache/rootfs/ -c . | "$engine" in "$work" docker import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' - node:24-trixie-slim
"$engine" in "$work" docker volume create coxswain
"$engine" stop "$work"
shared=$work/docker/volumes/coxswain/_data/cache/coxswain/images
mkdir -p "$shared"
node --import tsx test/support/copy-build.ts all $cache "$shared"
truncate -s 12G "$image"; mkfs.ext4 -q -F -m 0 -d "$work/docker" "$image"
