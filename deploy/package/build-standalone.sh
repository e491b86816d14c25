#!/bin/bash
# Usage: build-standalone.sh COMMAND-ARCHIVE NODE-ARCHIVE OUT ROOTFS
#
# Writes OUT/coxswain-linux-ARCH-VERSION.tar.gz, for hosts without Node.js, and prints its path. It has the two npm
# archives as npm would install them, and the Node.js of the nodes. Exits with 77 if that has come without its license.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
nodejs=$4/usr/bin/node license=$4/usr/share/doc/nodejs/LICENSE
if [ ! -e "$license" ]; then
  echo "Warning: the standalone archive is left out, because this host's Node.js was installed without its license" >&2
  exit 77
fi

platform=linux-$(node -p process.arch)
archive=$3/coxswain-$platform-$(node -p 'require(process.argv[1]).version' "$here/../../package.json").tar.gz
work=$(mktemp -d "$3/.standalone.XXXXXX")
trap 'rm -rf "$work"' EXIT
lib=$work/coxswain/lib

install_package() { # install_package ARCHIVE NAME
  mkdir -p "$lib/node_modules/$2"
  tar --extract --file="$1" --directory="$lib/node_modules/$2" --strip-components=1 --no-same-owner
}

install_package "$1" coxswain
install_package "$2" "coxswain-node-$platform"
install -D "$nodejs" "$lib/nodejs/node"
install -m 644 "$license" "$lib/nodejs/"
# Node.js needs this library, which minimal hosts lack. The node archive has the same file.
install -m 644 "$4/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1" "$lib/nodejs/"
install -D "$here/standalone-command.sh" "$work/coxswain/bin/coxswain"
# The first command unpacks the programs. After that, the directory can be read-only.
"$work/coxswain/bin/coxswain" version > /dev/null
tar --create --gzip --file="$work/archive" --directory="$work" --owner=0 --group=0 --numeric-owner coxswain
mv "$work/archive" "$archive"
echo "$archive"
