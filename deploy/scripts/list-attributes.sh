# shellcheck shell=bash
# Usage: list-attributes.sh DIRECTORY NAMES
#
# Prints a row for each file in NAMES. Indented rows follow it, with its ACL and the names of its extended attributes.
# tar is the only program of a node that reads those.
set -o pipefail
attributes=(--numeric-owner --acls --xattrs '--xattrs-include=*')
tar -C "$1" --create "${attributes[@]}" --null --no-recursion "--files-from=$2" | tar --list -vv "${attributes[@]}"
