#!/bin/bash
# Installs the standalone archive with the commands of docs/installation.md, and runs the Go tests beside this file.
set -euo pipefail
cd "$(dirname "$0")"
if command -v node; then
  echo 'error: this host must not have Node.js' >&2
  exit 1
fi
grep -B1 -A1 '^tar -xf coxswain-linux' installation.md | bash -e
# An administrator may install it for all users.
chmod -R a-w ~/.local/coxswain
coxswain version

time coxswain create --quick --offline | tee create.log
if ! grep -q 'root filesystem and images' create.log || grep -q 'root filesystem and packages' create.log; then
  echo 'error: the first cluster has not taken its nodes from the archive' >&2
  exit 1
fi
coxswain delete

COXSWAIN_OFFLINE=1 ./go-tests -test.v
