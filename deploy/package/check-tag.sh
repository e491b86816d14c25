#!/bin/bash
# Usage: check-tag.sh TAG OWNER/NAME
#
# Fails unless package.json has the version of TAG, and names this repository on GitHub. Otherwise users would look for
# the node image and the archives under other names than the workflow gives them. This is shell because the workflow
# runs it before any dependency is installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
version=$(node -p 'require("./package.json").version')
url=$(node -p 'require("./package.json").repository?.url ?? ""')
expected=git+https://github.com/$2.git
[ "$1" = "v$version" ] || fail "the tag is $1, but package.json has version $version" 'create the tag with "make release"'
[ "${url,,}" = "${expected,,}" ] ||
  fail "package.json does not name $2" "run \"npm pkg set repository.url=$expected\", commit, and release again"
