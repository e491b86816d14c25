#!/bin/bash
# Usage: readme.sh [USER...]
#
# Runs the README's "make demo" and "make test" in a new clone of the checked-out commit, in a fresh root filesystem
# that has only the README's requirements. Each USER is root, subordinate-ids or single-id: see readme-commands.sh.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
[ $# -gt 0 ] || set -- root subordinate-ids single-id
cache=$PWD/.cache/hosts
mkdir -p "$cache"
work=
trap 'rm -rf --one-file-system "$work"' EXIT
trap 'exit 143' TERM INT
status=0
for user in "$@"; do
  case $user in
    root | single-id) host=quick ;;
    # This host has uidmap.
    subordinate-ids) host=user ;;
    *) echo "readme.sh: unknown user $user; choose from root, subordinate-ids and single-id" >&2; exit 2 ;;
  esac
  echo "== $user"
  test/platforms/hosts/make-root.sh "$host" "$cache/$host" > "$cache/$host-root.log" 2>&1 ||
    { tail "$cache/$host-root.log" >&2; exit 1; }
  work=$(mktemp -d "$cache/run.XXXXXX")
  unshare --mount --pid --fork --kill-child=SIGKILL -- \
    test/platforms/hosts/enter.sh "$cache/$host" "$work" readme-commands.sh "$user" || status=1
  # A cluster that was killed with its host leaves its cgroups behind.
  node test/support/sandbox.ts sweep
  rm -rf --one-file-system "$work"
done
exit "$status"
