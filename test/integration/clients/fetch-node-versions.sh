#!/bin/bash
# Installs the given major versions of Node.js from conda-forge into .cache/clients/node-VERSION (300 MB each).
# Does nothing if they already exist or if micromamba is not installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
command -v micromamba > /dev/null || exit 0
for version in "$@"; do
  prefix=$PWD/.cache/clients/node-$version
  [ -x "$prefix/bin/node" ] || micromamba create -y -q -p "$prefix" -c conda-forge "nodejs=$version" > /dev/null
done
