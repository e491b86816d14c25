#!/bin/bash
# Reports a Node.js that "engines" in package.json does not allow. This is shell because Node.js may be missing.
set -euo pipefail
fail() {
  printf 'failed: %s\nfix:    install Node.js 24 (https://nodejs.org); 20.19 and 22.12 are the oldest that work\n' "$1" >&2
  exit 1
}
command -v node > /dev/null || fail 'node is not installed'
IFS=v. read -r _ major minor _ <<< "$(node --version)"
((major == 20 && minor >= 19 || major == 22 && minor >= 12 || major > 22)) || fail "Node.js $major.$minor is not supported"
