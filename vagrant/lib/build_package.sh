#!/usr/bin/env bash
# Builds coxswain.deb on a VM from the coxswain-source.tar.gz next to this script. DEBIAN_MIRROR and NODEJS_ORG_MIRROR
# select other mirrors. The build needs 3 GB, so do not run it in /tmp, which is a tmpfs in Debian 13.
#
# It runs in a temporary Debian 13 root filesystem. A node should not keep the build tools.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
here=$(dirname "$(readlink -f "$0")")
build=$here/coxswain-build root=$here/coxswain-build/root source=$here/coxswain-build/source
cas=/etc/ssl/certs/ca-certificates.crt

# Installs the pinned release of nodejs.org, which builds Coxswain, and which the package then contains.
install_nodejs() {
  local sha256 archive version
  read -r sha256 archive < <(grep -F -- "-$(dpkg --print-architecture | sed s/amd64/x64/)." "$source/deploy/images/nodejs.sha256")
  version=$(cut -d- -f2 <<< "$archive")
  curl --fail --silent --show-error --location --retry 5 --output "$build/$archive" \
    "${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}/$version/$archive"
  sha256sum --check --quiet <<< "$sha256  $build/$archive"
  tar -xzf "$build/$archive" -C "$root/usr/local" --strip-components=1 --no-same-owner
}

build_in_root() {
  # Only the keys that the image build trusts can sign the index.
  gpg --no-permission-warning --homedir "$build" --dearmor < "$source/deploy/images/debian-archive-keyring.asc" > "$build/keyring.gpg"
  echo 'installing Debian 13 and Node.js into a temporary directory'
  debootstrap --variant=minbase --keyring="$build/keyring.gpg" --force-check-gpg trixie "$root" \
    "${DEBIAN_MIRROR:-http://deb.debian.org/debian}" | sed -n '/^[WE]:/p'
  # The image build creates mount namespaces, so its root must be a mount point.
  mount --bind "$root" "$root"
  mount --bind "$source" "$root/srv"
  for directory in /dev /proc /sys; do mount --rbind $directory "$root$directory"; done
  chroot "$root" apt-get -qq -o Dpkg::Options::=--force-unsafe-io install --no-install-recommends ca-certificates libatomic1 > /dev/null
  install_nodejs
  cp $cas "$root$cas"
  # Without a limit, esbuild uses more memory than a worker has.
  NODE_EXTRA_CA_CERTS=$cas GOMEMLIMIT=600MiB chroot "$root" bash -euc 'cd /srv
    deploy/build/programs.sh
    node dist/coxswain/start.cjs internal build-images
    deploy/package/build-package.sh .coxswain/cache dist/coxswain.cjs dist/package > /dev/null'
}
if [ "${1:-}" = --in-namespace ]; then build_in_root; exit; fi

if ! hash debootstrap gpg gpgv curl 2> /dev/null; then
  apt-get -q update
  apt-get -q -o DPkg::Lock::Timeout=600 install -y --no-install-recommends debootstrap gpg gpgv curl
fi
trap 'rm -rf --one-file-system "$build"' EXIT
rm -rf --one-file-system "$build"; mkdir -p "$source"
tar -C "$source" --no-same-owner --touch -xzf "$here/coxswain-source.tar.gz"
# A private mount namespace ensures that no mount outlives the build.
unshare --mount --propagation private -- bash "$0" --in-namespace
mv "$source"/dist/package/coxswain_*.deb "$here/coxswain.deb"
rm "$here/coxswain-source.tar.gz"
