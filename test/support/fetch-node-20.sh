#!/bin/bash
# Unpacks conda-forge's Node.js 20 and its libraries into .cache/clients/node-20, unless it is there. node-20.sha256 pins
# the packages, as "micromamba list --explicit --sha256" names them.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
target=$PWD/.cache/clients/node-20
checksums=$PWD/test/support/node-20.sha256
[ ! -x "$target/bin/node" ] || exit 0
if [ "$(uname -m)" != x86_64 ]; then
  echo 'Node.js 20 is pinned for x86_64 only; set NODE20_BIN for the tests that need it'
  exit
fi
for program in curl unzip zstd; do
  command -v $program > /dev/null || { echo "Node.js 20 is not downloaded, because this host lacks $program"; exit; }
done

mkdir -p "$(dirname "$target")"
work=$(mktemp -d "$target.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
awk '{print "https://conda.anaconda.org/conda-forge/linux-64/" $2}' "$checksums" |
  xargs curl --fail --silent --show-error --location --retry 3 --remote-name-all
sha256sum --check --quiet "$checksums"
mkdir root
for package in *.conda; do
  unzip -p "$package" 'pkg-*.tar.zst' | tar --zstd --extract --no-same-owner --directory=root
done
# The libraries' programs would hide the host's. This openssl, for example, cannot find its configuration.
find root/bin ! -type d ! -name node ! -name npm ! -name npx -delete
rm -rf "$target"
mv root "$target"
