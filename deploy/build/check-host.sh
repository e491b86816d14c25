#!/bin/bash
# Usage: check-host.sh DIRECTORY [PORT]
#
# Reports an unsupported Node.js or an API port that is in use. DIRECTORY is the cluster's state directory. This is
# shell because "make up" runs it before anything is installed or built. "coxswain doctor" has the other checks.
set -euo pipefail
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
"$(dirname "$0")/check-node.sh"
# On other systems, nodes are Docker containers.
[ "$(uname -s)" = Linux ] || exit 0

# A running cluster holds the port itself. PIDs are reused, so the process must have the cluster's cgroup or arguments.
is_running() {
  local pid cgroup args
  read -r pid < "$1/pid" && read -r cgroup < "$1/cgroup" || return
  grep -qF "/$cgroup" "/proc/$pid/cgroup" && return
  mapfile -d '' args < "/proc/$pid/cmdline" && [[ ${args[3]:-} = */init-sandbox.sh && ${args[4]:-} -ef $1 ]]
}
# Until a cluster is migrated, its sandbox may have another name.
for sandbox in "$1"/*; do
  if is_running "$sandbox" 2> /dev/null; then exit 0; fi
done

port=${2:-$(cat "$1"/*/host-port 2> /dev/null || echo 6443)}
if (exec 3<> "/dev/tcp/127.0.0.1/$port") 2> /dev/null; then
  fail "API port $port is in use by another process, perhaps another cluster" 'choose another port, such as PORT=7443'
fi
