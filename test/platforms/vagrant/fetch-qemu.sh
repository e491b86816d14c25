#!/bin/bash
# Usage: fetch-qemu.sh DIR [PACKAGE...]
#
# Unpacks the QEMU of bookworm-backports into DIR once, by default for x86-64, unless the host has a recent one. It
# emulates a CPU 1.7 times as fast as that of Debian 12, whose package provides its libraries.
set -euo pipefail
target=$1; shift
[ $# -gt 0 ] || set -- qemu-system-x86 qemu-system-data seabios
if dpkg --compare-versions "$(dpkg-query --show --showformat '${Version}' "$1")" ge 1:8; then exit 0; fi
exec "$(dirname "$(readlink -f "$0")")/../../support/fetch-debian.sh" "$target" bookworm-backports amd64 qemu-system-common "$@"
