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
for program in dpkg-deb ldd; do
  command -v $program > /dev/null || fail "$program is not installed" 'build the package on Debian or Ubuntu'
done
if [ ! -e "$cache/layout/index.json" ] || [ ! -e "$cache/coxswain-base.tar.gz" ]; then
  fail 'the images have not been built' 'run "coxswain cluster images"'
fi
version=${COXSWAIN_VERSION:-1.36.0} arch=$(dpkg --print-architecture)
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
built=${bundle%.cjs}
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

# Node.js comes from the control plane image. A build that links to a distribution's libraries would run only there.
tar -xOf "$cache/coxswain-base.tar.gz" usr/local/bin/node >"$lib/node"; chmod 755 "$lib/node"
foreign=$(ldd "$lib/node" | awk '{print $1}' |
  grep -vE '^(linux-vdso|/lib.*/ld-linux|ld-linux|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|atomic)\.so)' || true)
[ -z "$foreign" ] || fail "this Node.js needs ${foreign//$'\n'/, }, which other hosts may lack" \
  'install Node.js from nodejs.org or NodeSource, and run "make images" again'

# The package includes kubectl if "make deps" has downloaded it. Otherwise it depends on the distribution's.
client=kubernetes-client
if [ -x ../../.cache/clients/kubectl ]; then
  install -m 755 ../../.cache/clients/kubectl "$root/usr/bin/kubectl"
  client=
fi

node "$bundle" cluster export-images deb "$cache/layout" "$lib/images"

mkdir "$root/DEBIAN"
sed -e "s/@VERSION@/$version/; s/@ARCH@/$arch/; s/@SIZE@/$(du -sk "$root" | cut -f1)/" \
  -e "s/@CLIENT@/${client:+, $client}/" debian/control.in >"$root/DEBIAN/control"
if [ -n "$client" ]; then
  sed -i -E '/^(Conflicts|Replaces|Provides):/ s/, (kubectl|kubernetes-client)//g' "$root/DEBIAN/control"
fi
install -m 755 debian/postinst debian/prerm debian/postrm "$root/DEBIAN/"
echo /etc/containerd/coxswain.toml >"$root/DEBIAN/conffiles"
(cd "$root" && find usr etc -type f -print0 | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
# zstd decompresses ten times as fast as xz, which is Debian 12's default.
dpkg-deb --root-owner-group -Zzstd -z9 --build "$root" "$work/$package" >/dev/null
rm -f "$out/.inputs"; mv "$work/$package" "$out/$package"; echo "$inputs" >"$out/.inputs"
echo "$out/$package"
