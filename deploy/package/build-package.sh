#!/bin/bash
# Usage: build-package.sh CACHE BUNDLE OUT
#
# Writes OUT/coxswain_VERSION_ARCH.deb from the bundle and the images in CACHE ("make images"), and prints its path. An
# existing package with the same inputs is kept. The package installs on Debian 12, Ubuntu 24.04 and later, and needs
# neither a registry nor Node.js there. This is shell because it is a release step that only drives Debian's tools.
set -euo pipefail
umask 022
cache=$(readlink -f "$1") bundle=$(readlink -f "$2"); mkdir -p "$3"; out=$(readlink -f "$3")
cd "$(dirname "$(readlink -f "$0")")"
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
command -v dpkg-deb > /dev/null || fail 'dpkg-deb is not installed' 'build the package on Debian or Ubuntu'
rootfs=$cache/rootfs commands=("$cache"/commands-*/coxswain)
if [ ! -e "$cache/layout/index.json" ] || [ ! -e "$rootfs/usr/bin/node" ]; then
  fail 'the images have not been built' 'run "coxswain internal build-images"'
fi
# In a Debian version, "~" marks a prerelease.
version=${COXSWAIN_VERSION:-$(node -p 'require("../../package.json").version.replace("-", "~")')}
arch=$(dpkg --print-architecture)
package=coxswain_${version}_$arch.deb
programs=(kubeadm kubelet kube-proxy crictl)
inputs=$({
  cat "$bundle" "$cache/layout/index.json" ../../.cache/clients/package 2> /dev/null || true
  find . -type f ! -name '*.test.ts' | sort | xargs cat
} | sha256sum)
if [ -e "$out/$package" ] && [ "$(cat "$out/.inputs" 2> /dev/null)" = "$inputs" ]; then
  echo "$out/$package"
  exit
fi
work=$(mktemp -d "$out/.package.XXXXXX"); trap 'rm -rf "$work"' EXIT
root=$work/root lib=$work/root/usr/lib/coxswain
mkdir "$root"; chmod 755 "$root"
cp -r --preserve=mode root/. "$root/"
install -m 644 "$bundle" "$lib/coxswain.cjs"; mkdir "$lib/coxswain"
# Each command starts from its own bundle and code cache, if the build has them. The links are created here, because npm
# archives cannot contain any.
built=${commands[0]}
if [ -e "$built/start.cjs" ]; then install -m 644 "$built/start.cjs" "$lib/coxswain/"; fi
for program in "${programs[@]}"; do
  ln -s coxswain "$root/usr/bin/$program"
  for file in "$built/$program".{cjs,cache}; do
    if [ -e "$file" ]; then install -m 644 "$file" "$lib/coxswain/"; fi
  done
done
install -D -m 644 ../../LICENSE "$root/usr/share/doc/coxswain/copyright"
notices=${bundle%/*}/THIRD-PARTY-NOTICES.txt
[ ! -e "$notices" ] || install -m 644 "$notices" "$root/usr/share/doc/coxswain/"

# Node.js is that of the nodes, which wrote the code caches.
install "$rootfs/usr/bin/node" "$lib/node"
license=$rootfs/usr/share/doc/nodejs/LICENSE
[ ! -e "$license" ] || install -m 644 "$license" "$root/usr/share/doc/coxswain/LICENSE.nodejs"

# Ubuntu has no kubectl package. The kubectl of the nodes is included, unless "make deps" has downloaded a newer one.
kubectl=../../.cache/clients/kubectl
if [ ! -x $kubectl ]; then
  echo "Warning: the Debian package gets the older kubectl of the nodes; \"make deps\" downloads 1.36 on x86-64" >&2
  kubectl=$rootfs/usr/bin/kubectl
fi
install -m 755 "$kubectl" "$root/usr/bin/kubectl"

node "$bundle" internal export-images deb "$cache/layout" "$lib/images"

mkdir "$root/DEBIAN"
sed -e "s/@VERSION@/$version/; s/@ARCH@/$arch/; s/@SIZE@/$(du -sk "$root" | cut -f1)/" \
  debian/control.in >"$root/DEBIAN/control"
install -m 755 debian/postinst debian/prerm debian/postrm "$root/DEBIAN/"
echo /etc/containerd/coxswain.toml >"$root/DEBIAN/conffiles"
(cd "$root" && find usr etc -type f -print0 | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
# zstd decompresses ten times as fast as xz, which is Debian 12's default.
dpkg-deb --root-owner-group -Zzstd -z9 --build "$root" "$work/$package" >/dev/null
rm -f "$out/.inputs" "$out"/coxswain_[0-9]*_"$arch".deb
mv "$work/$package" "$out/$package"
echo "$inputs" >"$out/.inputs"
echo "$out/$package"
