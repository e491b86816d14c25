#!/bin/bash
# Usage: launch.sh [--delegated] LOG CGROUP WEIGHT INIT [ARG...]
#
# Starts the script INIT in the background, under tini, in a new cgroup and in new namespaces. Prints the PID of the
# unshare process, whose child is the new PID 1. INIT must mount its own /proc. Called by
# pkg/cluster/drivers/namespaces/boot.ts.
#
# This is shell because a process must join its cgroup between fork and exec, where Node.js cannot run code.
set -euo pipefail
umask 022

case $1 in
  # This process is alone in a scope that systemd has delegated to the user. The scope becomes the root cgroup.
  --delegated) exec unshare --cgroup -- "$0" --in-scope "${@:2}" ;;
  --in-scope)
    mount -t tmpfs cover /sys/fs/cgroup
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    shift
    ;;
esac
log=$1 cgroup=$2 weight=$3
shift 3

. "${0%/*}/cgroups.sh"
make_cgroup "$cgroup"
set_cpu_weight "$cgroup" "$weight"

launch() {
  # The sandbox has copies of the host's mounts, which must go when the host unmounts them. A node drops its
  # copies, except for the shared paths that follow the host.
  local flags=(--mount --net --pid --uts --ipc --fork --kill-child=SIGKILL --propagation slave)
  local init=(tini-static -- /bin/bash "$@")
  join_cgroup "$cgroup"
  is_unified || exec setsid unshare --cgroup "${flags[@]}" -- "${init[@]}"
  # A cgroup v2 that has processes cannot delegate controllers, so they start in a child of the namespace's root.
  mkdir "/sys/fs/cgroup/$cgroup/init"
  exec setsid unshare --cgroup -- bash -c 'echo $$ > "$0" && exec unshare "$@"' \
    "/sys/fs/cgroup/$cgroup/init/cgroup.procs" "${flags[@]}" -- "${init[@]}"
}
launch "$@" < /dev/null > "$log" 2>&1 &
echo $!
