#!/bin/bash
# Usage: fetch-debian.sh DIR SUITE ARCHITECTURE PACKAGE...
#
# Unpacks packages of any Debian suite into DIR, unless it exists. Their dependencies are not added. A package can also
# be a pattern of apt-patterns(7). apt uses a private configuration here, so the host's package lists are unchanged.
# With DEPENDENCIES_EXCEPT=REGEXP, it adds the dependencies whose names do not match.
set -euo pipefail
target=$(readlink -m "$1") suite=$2 architecture=$3; shift 3
[ ! -e "$target" ] || exit 0
keyring=$(readlink -f "$(dirname "$(readlink -f "$0")")/../../deploy/images/debian-archive-keyring.asc")
mkdir -p "$(dirname "$target")"
work=$(mktemp -d "$target.XXXXXX"); trap 'rm -rf "$work"' EXIT
# shellcheck disable=SC2016 # apt's own variable
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' | grep -v security | sort | uniq -c | sort -rn | awk 'NR == 1 {print $2}')
cd "$work"
mkdir -p lists/partial cache/archives/partial parts root
cp "$keyring" keyring.asc
echo "deb [signed-by=$work/keyring.asc] $mirror $suite main" > sources.list
options=(-qq -o "Dir::Etc::sourcelist=$work/sources.list" -o "Dir::Etc::sourceparts=$work/parts"
  -o "Dir::State::lists=$work/lists" -o "Dir::Cache=$work/cache" -o Dir::State::status=/dev/null
  -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture"
  -o APT::Sandbox::User=root -o Acquire::Languages=none)
apt-get "${options[@]}" update --error-on=any
if [ -n "${DEPENDENCIES_EXCEPT:-}" ]; then
  apt-get "${options[@]}" install --simulate --no-install-recommends "$@" | awk '$1 == "Inst" {print $2}' > names
  mapfile -t names < <(grep -Ev "$DEPENDENCIES_EXCEPT" names)
  set -- "${names[@]}"
fi
apt-get "${options[@]}" download "$@"
for package in *.deb; do dpkg-deb --extract "$package" root; done
mv root "$target"
