#!/bin/bash
# Usage: build-standalone.sh COMMAND-ARCHIVE NODE-ARCHIVE OUT ROOTFS
#
# Writes OUT/coxswain-linux-ARCH-VERSION.tar.gz, for hosts without Node.js, and prints its path. It has the two npm
# archives as npm would install them, and the Node.js that runs this script. The nodes' own Node.js cannot take that
# place, because it reads its built-in modules from absolute paths. Exits with 77 if this one cannot be moved either.
set -euo pipefail
umask 022
here=$(dirname "$(readlink -f "$0")")
nodejs=$(readlink -f "$(node -p process.execPath)")
prefix=${nodejs%/bin/*}
license=$prefix/LICENSE
[ -e "$license" ] || license=$prefix/share/doc/nodejs/LICENSE
leave_out() {
  echo "Warning: the standalone archive is left out, because $1" >&2
  exit 77
}
is_shared='Object.entries(process.config.variables).some(([name, is]) => name.startsWith("node_shared") && is === true)'
if [ "$(node -p "$is_shared")" = true ]; then leave_out "$nodejs is not a build from nodejs.org"; fi
[ -e "$license" ] || leave_out "the license of Node.js is not in $prefix"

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
