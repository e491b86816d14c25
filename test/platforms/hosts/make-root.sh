#!/bin/bash
# Usage: make-root.sh HOST ROOT
#
# Creates the root filesystem of a test host (see ../README.md), unless this script has created it. Hosts of the same
# release share the output of debootstrap.
set -euo pipefail
umask 022
host=$1 root=$2
[ "$(cat "$root/.complete" 2> /dev/null)" != "$(sha256sum < "$0")" ] || exit 0
# A private mount namespace ensures that no mount outlives the script.
[ "${IN_NAMESPACE:-}" = yes ] || IN_NAMESPACE=yes exec unshare --mount --propagation private -- "$0" "$@"
case $host in ubuntu | quick | user) suite=trixie ;; *) suite=$host ;; esac
command -v micromamba > /dev/null || { echo 'Node.js comes from conda-forge: install micromamba' >&2; exit 1; }
# Simulates Ubuntu: apt sees only an index that lacks the packages which Ubuntu lacks. Files come from Debian's mirror.
as_ubuntu() {
  local archive=/usr/local/share/ubuntu index packages architecture sum size
  architecture=$(chroot "$root" dpkg --print-architecture) index=$root$archive/dists/noble packages=main/binary-$architecture/Packages
  mkdir -p "$index/${packages%/*}"
  cat "$root"/var/lib/apt/lists/*_Packages | awk -v RS= -v ORS='\n\n' '!/^Package: (kubernetes-client|kubectl|tcc)\n/' > "$index/$packages"
  sum=$(sha256sum < "$index/$packages") size=$(stat -c %s "$index/$packages")
  printf '%s\n' 'Origin: Ubuntu' 'Suite: noble' 'Codename: noble' "Architectures: $architecture" 'Components: main' "Date: $(LC_ALL=C date -Ru)" SHA256: " ${sum%% *} $size $packages" > "$index/Release"
  printf 'file:%s/\tpriority:1\n%s\tpriority:2\n' "$archive" "$(awk '/^deb / {print $2; exit}' "$root/etc/apt/sources.list")" > "$root/etc/apt/mirrors"
  echo 'deb [trusted=yes] mirror+file:/etc/apt/mirrors noble main' > "$root/etc/apt/sources.list"
  rm -rf "$root"/var/lib/apt/lists/*
}
packages=(make git)
# ordinary-user.sh unmounts the old root with busybox.
[ "$host" != user ] || packages+=(uidmap busybox-static)
base=${root%/*}/base-$suite
if [ ! -e "$base/.complete" ]; then
  # shellcheck disable=SC2016 # apt's own variable
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' | grep -v security | sort | uniq -c | sort -rn | awk 'NR == 1 {print $2}')
  rm -rf --one-file-system "$base"; mkdir -p "$base"
  debootstrap --variant=minbase --include=ca-certificates "$suite" "$base" "$mirror"
  touch "$base/.complete"
fi
rm -rf --one-file-system "$root"; cp -a "$base" "$root"; rm "$root/.complete"
echo force-unsafe-io > "$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
# The index of testing is valid for a week, and a mirror may be older.
[ "$suite" != testing ] || echo 'Acquire::Check-Valid-Until "false";' > "$root/etc/apt/apt.conf.d/old-mirror"
mount -t proc proc "$root/proc"; mount --rbind /dev "$root/dev"; cp -L /etc/resolv.conf "$root/etc/resolv.conf"
chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get -q install -y --no-install-recommends "${packages[@]}"
umount "$root/proc"; umount -l "$root/dev"
# If the npm registry needs a private CA, the test host must trust it too.
[ -z "${NODE_EXTRA_CA_CERTS:-}" ] || cp -L "$NODE_EXTRA_CA_CERTS" "$root/etc/ssl/certs/ca-certificates.crt"
micromamba create -y -q --always-copy -p "$root/opt/node" --relocate-prefix /opt/node -c conda-forge nodejs=26
ln -s /opt/node/bin/node "$root/usr/local/bin/node"
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
(cd "$work" && npm init -y > /dev/null && npm install --no-audit --no-fund --loglevel=error npm@12 > /dev/null)
mkdir -p "$root/usr/local/lib/node_modules"; cp -a "$work/node_modules/npm" "$root/usr/local/lib/node_modules/"
for name in npm npx; do ln -s "../lib/node_modules/npm/bin/$name-cli.js" "$root/usr/local/bin/$name"; done
[ "$host" != ubuntu ] || as_ubuntu
rm -f "$root"/var/cache/apt/archives/*.deb
sha256sum < "$0" > "$root/.complete"
