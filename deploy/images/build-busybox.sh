#!/bin/bash
# Usage: build-busybox.sh SOURCE.orig.tar.bz2 OUT
#
# Compiles a static BusyBox with upstream's default options, as in the official images, and with the netcat that
# supports -u, -v and -z. Debian's build lacks those flags and a third of the applets. OUT-1.28 has the nslookup of
# BusyBox 1.28, which resolves names such as "web.default" and which the Kubernetes documentation relies on.
#
# Requires gcc, make and the C library's headers. This is shell because it only drives BusyBox's own build.
set -euo pipefail
# These may be inherited from "make images".
unset MAKEFLAGS MFLAGS MAKELEVEL
source=$(readlink -f "$1") out=$(readlink -m "$2")
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
tar -xf "$source" -C "$work" --strip-components=1; cd "$work"
fail() { tail -15 "$work/log" >&2; echo "build-busybox: $1" >&2; exit 1; }
make -s defconfig > log 2>&1 < /dev/null || fail 'make defconfig failed'
# tc does not compile with newer kernel headers, and is of no use in a pod.
sed -i -e 's/^# CONFIG_STATIC is not set/CONFIG_STATIC=y/' \
  -e 's/^# CONFIG_NC_110_COMPAT is not set/CONFIG_NC_110_COMPAT=y/' \
  -e 's/^CONFIG_TC=y/# CONFIG_TC is not set/' .config
{ yes '' || true; } | make -s oldconfig >> log 2>&1 || fail 'make oldconfig failed'
# All 900 files include the same headers. Precompiling them cuts the build time to a third.
command=$(make V=1 coreutils/true.o 2>> log | awk '/ -o coreutils\/true.o/ && !found++') ||
  fail 'failed to compile coreutils/true.c'
command=$(sed -E 's/-Wp,-MD,[^ ]+//; s/ -c -o .*//' <<< "$command")
eval "$command -x c-header -o include/libbb.h.gch include/libbb.h" >> log 2>&1 || rm -f include/libbb.h.gch
make -j"$(nproc)" busybox_unstripped >> log 2>&1 < /dev/null || fail 'compilation failed'
strip -o "$out.new" busybox_unstripped; chmod 755 "$out.new"
# A pipe to "grep -q" could fail with SIGPIPE.
help=$("$out.new" wget --help 2>&1); [[ $help = *'-T SEC'* ]] || fail 'the executable does not work'
sed -i 's/^CONFIG_FEATURE_NSLOOKUP_BIG=y/# CONFIG_FEATURE_NSLOOKUP_BIG is not set/' .config
if { yes '' || true; } | make -s oldconfig >> log 2>&1 &&
  make -j"$(nproc)" busybox_unstripped >> log 2>&1 < /dev/null; then
  strip -o "$out-1.28" busybox_unstripped; chmod 755 "$out-1.28"
else echo "build-busybox: the legacy nslookup failed to compile; busybox:1.28 gets the current one" >&2; fi
mv "$out.new" "$out"
