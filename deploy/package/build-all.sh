#!/bin/bash
# Usage: build-all.sh [--release] [--fast]
#
# Writes the Debian package, the npm archives, the standalone archive and the node image of a built checkout to
# dist/package. With --release, it fails if the nodes have a lesser component than intended, if the standalone archive is
# left out, or if npm's registry would reject an archive. With --fast, the node archive is larger, and has no trained
# code cache. This is shell because it only runs the other scripts.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
is_release=false is_fast=false compression=() bundle=dist/coxswain.cjs out=dist/package
for flag in "$@"; do
  case $flag in
    --release) is_release=true ;;
    --fast) is_fast=true compression=(--fast) ;;
    *) echo 'usage: build-all.sh [--release] [--fast]' >&2; exit 2 ;;
  esac
done
if $is_release; then export COXSWAIN_BUSYBOX=source; else export COXSWAIN_BUSYBOX=${COXSWAIN_BUSYBOX:-source}; fi

# A host that cannot run a cluster still gets packages, whose quick clusters start a little more slowly.
if ! $is_fast && ! deploy/build/train-code-cache.sh && $is_release; then exit 1; fi

log=$(mktemp); trap 'rm -f "$log"' EXIT
node dist/coxswain/start.cjs internal build-images 2>&1 | tee "$log"
if $is_release && grep -q '^Warning: ' "$log"; then
  printf 'failed: a release must have complete nodes\nfix:    remove the causes of the warnings above\n' >&2
  exit 1
fi

# Without this download, the Debian package would get an older kubectl.
if $is_release; then deploy/fetch-clients.sh; fi
deploy/package/build-package.sh .coxswain/cache $bundle $out
node_archive=$(node deploy/package/build-node-package.ts .coxswain/cache $bundle $out "${compression[@]}" | tail -1)
echo "$node_archive"
deploy/package/build-node-image.sh .coxswain $bundle $out
archive=$(node deploy/package/pack-archive.mjs $out)
echo "$archive"
deploy/package/build-standalone.sh "$archive" "$node_archive" $out .coxswain/cache/rootfs || {
  status=$?
  if [ $status != 77 ] || $is_release; then exit $status; fi
}
if $is_release; then node deploy/package/publish-npm.ts $out --check; fi
