#!/bin/bash
# Usage: windows-clone.sh CLONE
#
# Checks out the last commit into the new directory CLONE as Git for Windows would, and builds its package with the
# archive and the script that a first VM gets. The script runs here, because the test's VMs have no network.
# Requires root.
set -euo pipefail
repository=$(readlink -f "$(dirname "$0")/../../..") clone=$1
git -c advice.detachedHead=false clone --quiet --shared \
  -c core.autocrlf=true -c core.symlinks=false -c core.fileMode=false "$repository" "$clone"
find "$clone" -name .git -prune -o -type f -exec chmod a-x {} +

guest=$(mktemp -d /var/tmp/coxswain-guest.XXXXXX)
trap 'rm -rf --one-file-system "$guest"' EXIT
ruby -r "$(readlink -f "$clone")/vagrant/lib/source_archive" -e 'SourceArchive.write(*ARGV)' "$clone" "$guest"
bash "$guest/build_package.sh"
install -D -m 644 "$guest/coxswain.deb" "$clone/dist/package/coxswain_build_$(dpkg --print-architecture).deb"
