#!/bin/bash
# Reports a Node.js that "engines" in package.json does not allow. This is shell because Node.js may be missing.
set -euo pipefail
fail() {
  printf 'failed: %s\nfix:    install Node.js 26 or later (https://nodejs.org)\n' "$1" >&2
  exit 1
}
command -v node > /dev/null || fail 'node is not installed'
IFS=v. read -r _ major minor _ <<< "$(node --version)"
((major >= 26)) || fail "Node.js $major.$minor is not supported"
