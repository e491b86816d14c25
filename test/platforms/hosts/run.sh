#!/bin/bash
# Usage: run.sh HOST...
#
# Runs the README's first commands, and then those in $THEN, on each test host (see ../README.md). Prints one line per
# host. Exits with 1 if one failed, or with 77 if none can be tested. QUICK=1 reuses this checkout's downloads.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
skip() { echo "hosts: SKIPPED, so the README's commands are untested on other systems: $1" >&2; exit 77; }
[ "$(id -u)" = 0 ] || skip 'this needs root'
command -v debootstrap > /dev/null || command -v apt-get > /dev/null || skip 'debootstrap is not installed'
command -v debootstrap > /dev/null || apt-get -q install -y --no-install-recommends debootstrap > /dev/null
unshare --mount --pid --fork true || skip 'this host cannot create namespaces'
cache=$PWD/.cache/hosts; mkdir -p "$cache"
failed=0 summary=() folder=
trap 'rm -rf --one-file-system "$folder"' EXIT; trap 'exit 143' TERM INT
export THEN=${THEN:-} clones home quick all_commands
for host in "$@"; do
  echo "== $host"
  log=$cache/$host.log folder=$(mktemp -d "$cache/run.XXXXXX") clones='my projects' home=/root quick=${QUICK:-} all_commands=''
  case $host in trixie) clones="it's [mine], new" all_commands=1 ;; bookworm) home='' ;; quick) quick=1 ;; esac
  test/platforms/hosts/make-root.sh "$host" "$cache/$host" > "$cache/$host-root.log" 2>&1 || { tail "$cache/$host-root.log" >&2; exit 1; }
  began=$SECONDS code=0
  unshare --mount --pid --fork --kill-child=SIGKILL --propagation private -- test/platforms/hosts/enter.sh "$cache/$host" "$folder" new-user.sh 2>&1 | tee "$log" || code=$?
  # A cluster that was killed with its host leaves its cgroups behind.
  node test/support/sandbox.ts sweep
  faults=
  grep -q 'Response from .*: Welcome to nginx' "$log" || faults+=', no page'
  # npm 12 lists the install scripts that it skips, and Node.js warns about the option that Jest needs for ES modules.
  ! grep -v -E '^npm warn install-scripts|ExperimentalWarning|--trace-warnings' "$log" | grep -i -E 'error|warn|not found|cannot' || faults+=', errors in the output'
  [ "$code" = 0 ] || faults+=", code $code"
  summary+=("$host: ${faults:-, ok}, $((SECONDS - began)) s, $(sed -n 's/^takes //p' "$log")"); summary[-1]=${summary[-1]/: , /: }
  [ -z "$faults" ] || failed=1
  rm -rf --one-file-system "$folder"
done
printf '%s\n' "${summary[@]}"
exit $failed
