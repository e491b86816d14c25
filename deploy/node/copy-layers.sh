#!/bin/bash
# Usage: copy-layers.sh CONTAINER
#
# Gives the node its own copy of the shared layers of a container that is about to start in a user namespace. containerd
# maps the IDs of the directory that contains those layers. A symbolic link leads out of that mount, so the files behind
# it would have no owner. pkg/cluster/images/shared-layers creates the links.
#
# This is shell because Node.js can neither lock a directory nor exchange two entries.
set -euo pipefail
container=$1
export CONTAINERD_NAMESPACE=k8s.io

snapshotter=$(ctr containers info "$container" | jq -r .Snapshotter)
[ "$snapshotter" = overlayfs ] || exit 0
mounts=$(ctr snapshots mounts / "$container")
[[ $mounts =~ lowerdir=([^,]+) ]] || exit 0
IFS=: read -r -a layers <<< "${BASH_REMATCH[1]}"
# With a single layer, containerd maps the target of the link.
[ ${#layers[@]} -gt 1 ] || exit 0

snapshots=${layers[0]%/*/fs}
copy=${snapshots%/*}/layer-copy
# The host takes this lock before it moves a layer away, and leaves the private ones.
exec 9< "$snapshots"
flock 9
trap 'rm -rf "$copy"' EXIT
for snapshot in "${layers[@]%/fs}"; do
  if [ -L "$snapshot" ]; then
    rm -rf "$copy"
    mkdir -m 700 "$copy"
    cp --archive -T "$snapshot/fs" "$copy/fs"
    # This reference keeps the shared layer, which other containers may have mounted.
    ln -PT "$snapshot" "$copy/link"
    : > "$copy/private"
    find "$copy" '(' -type d -o -type f ')' -print0 | xargs --null --max-args=64 --max-procs=64 sync --
    mv --exchange -T "$copy" "$snapshot"
  else
    : > "$snapshot/private"
  fi
done
