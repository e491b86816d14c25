#!/bin/bash
# Usage: release.sh VERSION RECORD-COSTS...
#
# Does the work of "make release": records the costs of VERSION with the given command. It then builds the packages,
# and tags the commit last, so that it can be run again after a failure. This is shell because it only drives Git, npm
# and make.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
version=$1 tag=v$1
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
commit() { git diff --quiet HEAD || git commit --quiet --all --message "release: $1"; }

[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]] || fail "\"$version\" is not a version" 'pass MAJOR.MINOR.PATCH'
git diff --quiet HEAD || fail 'the checkout has changes' 'commit them first'
untracked=$(git ls-files --others --exclude-standard cmd pkg deploy vagrant)
[ -z "$untracked" ] || fail "the packages would have files that the tag lacks: ${untracked//$'\n'/ }" 'commit or remove them'
if git rev-parse --quiet --verify "refs/tags/$tag" > /dev/null; then
  fail "the tag $tag exists" "choose a new version, or run \"git tag --delete $tag\" if you have not pushed it"
fi
git var GIT_COMMITTER_IDENT > /dev/null 2>&1 || fail 'Git has no committer' 'set user.name and user.email with "git config"'
[ "$(node -p '"repository" in require("./package.json")')" = true ] ||
  echo 'Warning: package.json names no repository, so the release workflow will reject this tag' >&2
[[ "$(grep -m1 '^## ' docs/CHANGELOG.md) " = "## $version "* ]] ||
  echo "Warning: the first section of docs/CHANGELOG.md, which becomes the release notes, is not that of $version" >&2

"${@:2}"
commit 'record the cost baseline'
npm version "$version" --allow-same-version --no-git-tag-version
commit "$version"

rm -rf dist/package
make --no-print-directory package RELEASE=1
(cd dist/package && sha256sum -- * > SHA256SUMS)
git tag --annotate --message "release: $version" "$tag"
echo "Tagged $tag."
