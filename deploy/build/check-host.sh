#!/bin/bash
# check-host.sh DIRECTORY [PORT]   Reports what would make "make up" fail, before anything is installed or built: an
# unsupported Node.js, or an API port that is in use. DIRECTORY is the cluster's state directory. While that cluster
# runs, the port is its own. "coxswain doctor" has the checks that need the build.
set -euo pipefail
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
newer='install Node.js 24 (https://nodejs.org), or another version from 20.19 on'
command -v node > /dev/null || fail 'node is not installed' "$newer"
IFS=v. read -r _ major minor _ <<< "$(node --version)"
(( major == 20 && minor >= 19 || major == 22 && minor >= 3 || major > 22 )) || fail "Node.js $major.$minor is not supported" "$newer"
# Elsewhere, nodes are Docker containers.
[ "$(uname -s)" = Linux ] || exit 0
. "${0%/*}/../node/cgroups.sh"
if lab_pid "$1/lab" > /dev/null; then exit 0; fi
port=${2:-$(cat "$1/lab/host-port" 2> /dev/null || echo 6443)}
if (exec 3<> "/dev/tcp/127.0.0.1/$port") 2> /dev/null; then
  fail "another program, perhaps a cluster of another folder, listens on port $port, where the API of this cluster would be" 'add another port to the command, such as PORT=7443'
fi
