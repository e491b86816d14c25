#!/bin/sh
# Usage: docker-archive.sh LAYOUT [NAME...]
#
# Writes images of an OCI layout, by default all, to standard output for "docker load". A NAME matches the end of a full
# name, as in busybox:latest. This is a shortcut for pkg/cluster/images/store/export-images.ts in a built checkout.
exec node "$(dirname "$(readlink -f "$0")")/../../dist/coxswain.cjs" internal export-images docker "$@"
