#!/bin/bash
# Usage: build.sh
#
# Compiles probe.c for both architectures. The results are committed, because a host may have no compiler. On x86-64,
# this needs Debian's packages gcc and gcc-aarch64-linux-gnu.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")"
executable=$(mktemp); trap 'rm -f "$executable"' EXIT
for target in x64:x86_64 arm64:aarch64; do
  "${target#*:}-linux-gnu-gcc" -Os -static -nostdlib -ffreestanding -mgeneral-regs-only -fno-stack-protector \
    -fno-asynchronous-unwind-tables -fno-ident -s -Wl,--build-id=none,-z,noseparate-code -o "$executable" probe.c
  base64 --wrap=120 "$executable" > "${target%:*}.elf.base64"
done
