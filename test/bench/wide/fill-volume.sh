#!/bin/sh
# Usage: fill-volume.sh DIRECTORY MEGABYTES FILES
#
# Writes one large file and many of 1 KiB, all with random bytes. It also runs in a BusyBox pod.
set -eu
mkdir -p "$1"
cd "$1"
head -c $(($2 << 20)) /dev/urandom > large
head -c $(($3 << 10)) /dev/urandom | split -b 1024 -a 5
