#!/bin/bash
# build-package.sh CACHE BUNDLE OUT   makes OUT/coxswain_VERSION_ARCH.deb of the bundle and of the images that CACHE holds ("make images"). It installs
# on Debian 12, Ubuntu 24.04 and newer ones, and needs neither an image registry nor Node.js there. Prints the file's name. One that was made of the
# same parts is kept.
set -euo pipefail
umask 022
cache=$(readlink -f "$1") bundle=$(readlink -f "$2"); mkdir -p "$3"; out=$(readlink -f "$3")
cd "$(dirname "$(readlink -f "$0")")"
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
for program in dpkg-deb jq ldd; do command -v $program >/dev/null || fail "$program is not installed" 'build the package on Debian or Ubuntu, after "make deps"'; done
[ -e "$cache/layout/index.json" ] && [ -e "$cache/coxswain-base.tar.gz" ] || fail 'there are no images yet' 'run "coxswain cluster images"'
version=${COXSWAIN_VERSION:-1.36.0} arch=$(dpkg --print-architecture)
package=coxswain_${version}_$arch.deb
programs=(kubeadm kubelet kube-proxy crictl)
inputs=$( (cat "$bundle" "$cache/layout/index.json" ../../.cache/clients/package 2>/dev/null || true; find . -type f ! -name '*.test.ts' | sort | xargs cat) | sha256sum)
if [ -e "$out/$package" ] && [ "$(cat "$out/.inputs" 2>/dev/null)" = "$inputs" ]; then echo "$out/$package"; exit; fi
work=$(mktemp -d "$out/.package.XXXXXX"); trap 'rm -rf "$work"' EXIT
root=$work/root lib=$work/root/usr/lib/coxswain
mkdir "$root"; chmod 755 "$root"
cp -r --preserve=mode root/. "$root/"
# Made here: archives of npm leave links out.
install -m 644 "$bundle" "$lib/coxswain.cjs"; mkdir "$lib/coxswain"
# Each program starts from a file of its own, with its compiled code; a bundle from elsewhere may come without them.
built=${bundle%.cjs}
if [ -e "$built/start.cjs" ]; then install -m 644 "$built/start.cjs" "$lib/coxswain/"; fi
for program in "${programs[@]}"; do
  ln -s coxswain "$root/usr/bin/$program"
  for file in "$built/$program".{cjs,cache}; do if [ -e "$file" ]; then install -m 644 "$file" "$lib/coxswain/"; fi; done
done
install -D -m 644 ../../LICENSE "$root/usr/share/doc/coxswain/copyright"
notices=${bundle%/*}/THIRD-PARTY-NOTICES.txt; [ ! -e "$notices" ] || install -m 644 "$notices" "$root/usr/share/doc/coxswain/"

# The Node.js of the control plane's image. One that is linked with a distribution's own libraries runs on that one only.
tar -xOf "$cache/coxswain-base.tar.gz" ./usr/local/bin/node >"$lib/node"; chmod 755 "$lib/node"
foreign=$(ldd "$lib/node" | awk '{print $1}' | grep -vE '^(linux-vdso|/lib.*/ld-linux|ld-linux|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|atomic)\.so)' || true)
[ -z "$foreign" ] || fail "this machine's Node.js needs ${foreign//$'\n'/, }, which other machines have not" 'install the Node.js of nodejs.org or NodeSource, and run "make images" again'

# kubectl of this version, where "make deps" has it; otherwise the distribution's.
client=kubernetes-client
if [ -x ../../.cache/clients/kubectl ]; then install -m 755 ../../.cache/clients/kubectl "$root/usr/bin/kubectl"; client=; fi

mkdir "$lib/images"
archive() { # archive NAME FILTER: an OCI archive of the images that the jq filter selects, and the list of what it holds
  local name=$1 part=$work/$1
  mkdir -p "$part/blobs/sha256"
  jq -c ".manifests |= map(select(.annotations[\"io.containerd.image.name\"] | $2))" "$cache/layout/index.json" >"$part/index.json"
  cp "$cache/layout/oci-layout" "$part/"
  jq -r '.manifests[].digest[7:]' "$part/index.json" | sort -u | while read -r manifest; do
    for blob in "$manifest" $(jq -r '(.config.digest, .layers[].digest)[7:]' "$cache/layout/blobs/sha256/$manifest"); do
      ln -f "$cache/layout/blobs/sha256/$blob" "$part/blobs/sha256/$blob" 2>/dev/null || cp "$cache/layout/blobs/sha256/$blob" "$part/blobs/sha256/$blob"
    done
  done
  tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$part" -cf "$lib/images/$name.tar" oci-layout index.json blobs
}
# Nothing but these builds fits this version, so that their digests count. Of the others any image by that name will do.
own='test("^(docker.io/library/coxswain(-ingress)?|registry.k8s.io/coredns/coredns|registry.k8s.io/pause):")'
archive control-plane "$own"
jq -r '.manifests[] | "\(.annotations["io.containerd.image.name"]) \(.digest)"' "$work/control-plane/index.json" >"$lib/images/control-plane.names"
archive course "$own | not"
jq -r '.manifests[].annotations["io.containerd.image.name"]' "$work/course/index.json" >"$lib/images/course.names"
jq -r '.manifests[] | select(.annotations["io.coxswain.image.loaded"] | not) | "\(.annotations["io.containerd.image.name"]) \(.digest[7:])"' "$work/course/index.json" |
  grep -E '^docker.io/library/(nginx|busybox):' |
  while read -r name manifest; do jq --arg name "$name" '{($name): .config.digest}' "$cache/layout/blobs/sha256/$manifest"; done |
  jq -s add >"$lib/images/built-in.json"

mkdir "$root/DEBIAN"
sed -e "s/@VERSION@/$version/; s/@ARCH@/$arch/; s/@SIZE@/$(du -sk "$root" | cut -f1)/; s/@CLIENT@/${client:+, $client}/" debian/control.in >"$root/DEBIAN/control"
if [ -n "$client" ]; then sed -i -E '/^(Conflicts|Replaces|Provides):/ s/, (kubectl|kubernetes-client)//g' "$root/DEBIAN/control"; fi
install -m 755 debian/postinst debian/prerm debian/postrm "$root/DEBIAN/"
echo /etc/containerd/coxswain.toml >"$root/DEBIAN/conffiles"
(cd "$root" && find usr etc -type f -print0 | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
# zstd unpacks ten times as fast as the default of Debian 12.
dpkg-deb --root-owner-group -Zzstd -z9 --build "$root" "$work/$package" >/dev/null
rm -f "$out/.inputs"; mv "$work/$package" "$out/$package"; echo "$inputs" >"$out/.inputs"
echo "$out/$package"
