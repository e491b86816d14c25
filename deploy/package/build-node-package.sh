#!/bin/bash
# Usage: build-node-package.sh CACHE BUNDLE OUT
#
# Writes OUT/coxswain-node-linux-ARCH-VERSION.tgz and prints its path. This npm package holds the nodes' root filesystem
# and the built-in images from CACHE ("coxswain cluster images"). pkg/cluster/rootfs/node-package.ts uses it if it is
# installed next to coxswain. This is shell because it is a release step that only drives tar.
set -euo pipefail
umask 022
cache=$(readlink -f "$1") bundle=$(readlink -f "$2"); mkdir -p "$3"; out=$(readlink -f "$3")
rootfs=$(readlink -f "$cache/rootfs") arch=$(node -p process.arch)
version=$(node -p 'require(process.argv[1]).version' "$(dirname "$(readlink -f "$0")")/../../package.json")
name=coxswain-node-linux-$arch release=$(sed -n '2{s|^//release=||p;q}' "$bundle")
work=$(mktemp -d "$out/.node.XXXXXX"); trap 'rm -rf "$work"' EXIT
mkdir "$work/package"
archive() { tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --format=gnu "$@"; }

node "$bundle" cluster export-images npm "$cache/layout" "$work/images/layout"
archive -C "$work/images" -cf "$work/package/images.tar" layout
# Other clusters add hard links to these files. GNU tar before 1.35 reports that as a change, with the exit code 1.
archive -C "$rootfs" --warning=no-file-changed -cf "$work/package/rootfs.tar" . || [ $? = 1 ]
# BusyBox extracts the two archives, because the host may lack tar.
install -m 755 "$rootfs/usr/bin/busybox" "$work/package/busybox"
cat > "$work/package/package.json" << END
{
  "name": "$name",
  "version": "$version",
  "description": "Root filesystem and built-in images for the nodes of Coxswain",
  "license": "SEE LICENSE IN rootfs.tar (usr/share/doc)",
  "os": ["linux"],
  "cpu": ["$arch"],
  "coxswain": { "release": "$release", "rootfs": "${rootfs##*/rootfs-}" }
}
END
archive -C "$work" -cf - package | gzip -n3 > "$work/package.tgz"
mv "$work/package.tgz" "$out/$name-$version.tgz"
echo "$out/$name-$version.tgz"
