# shellcheck shell=sh
# Usage: receive-copy.sh NAME DESTINATION
#
# Copies NAME from the tar archive on the input, for "docker cp". Docker's rules for existing and missing destinations,
# and for DIRECTORY/., are those of cp. This also runs on macOS.
name=$1 destination=$2
work=$(mktemp -d "${TMPDIR:-/var/tmp}/copy.XXXXXX") || exit
trap 'rm -rf "$work"' EXIT
tar -xpf - --no-same-owner -C "$work" && cp -RPp -- "$work/$name" "$destination"
