#!/bin/bash
# build-node-package.sh CACHE BUNDLE OUT   Writes OUT/coxswain-node-linux-ARCH-VERSION.tgz, an npm package with the
# nodes' root filesystem and the built-in images of CACHE ("coxswain cluster images"), and prints its name.
# pkg/cluster/rootfs/node-package.ts finds it when it is installed beside coxswain.
set -euo pipefail
umask 022
cache=$(readlink -f "$1") bundle=$(readlink -f "$2"); mkdir -p "$3"; out=$(readlink -f "$3")
rootfs=$(readlink -f "$cache/rootfs") arch=$(node -p process.arch)
version=$(node -p 'require(process.argv[1]).version' "$(dirname "$(readlink -f "$0")")/../../package.json")
name=coxswain-node-linux-$arch release=$(sed -n '2{s|^//release=||p;q}' "$bundle")
work=$(mktemp -d "$out/.node.XXXXXX"); trap 'rm -rf "$work"' EXIT
mkdir -p "$work/package" "$work"/images/layout/{refs,blobs/sha256}
archive() { tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --format=gnu "$@"; }

# Only built-in images, and none that a user has loaded.
for ref in "$cache"/layout/refs/{docker.io_library_{busybox,nginx,coxswain,coxswain-ingress},registry.k8s.io_{pause,coredns_coredns}}_*.json; do
  cp "$ref" "$work/images/layout/refs/"
done
cp "$cache/layout/oci-layout" "$work/images/layout/"
digests() { grep -oh 'sha256:[0-9a-f]*' "$@" | cut -d: -f2 | sort -u; }
for manifest in $(digests "$work"/images/layout/refs/*); do
  for blob in "$manifest" $(digests "$cache/layout/blobs/sha256/$manifest"); do
    [ -e "$work/images/layout/blobs/sha256/$blob" ] || cp "$cache/layout/blobs/sha256/$blob" "$work/images/layout/blobs/sha256/"
  done
done
archive -C "$work/images" -cf "$work/package/images.tar" layout
archive -C "$rootfs" -cf "$work/package/rootfs.tar" .
# It extracts the two archives on a host that has no tar.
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
