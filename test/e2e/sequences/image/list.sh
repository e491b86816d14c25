#!/bin/sh
# Usage: list.sh PLACE...
#
# Prints when the container has started, and then the owner and mode of each entry, and the lines of each file.
set -eu
cut -d ' ' -f 22 /proc/1/stat
find "$@" -exec stat -c '%n %u:%g %a' {} +
find "$@" -type f -exec grep -H '' {} + || true
