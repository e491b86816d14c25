#!/bin/bash
# lab-up.sh ROOT   Starts a lab: an isolated environment with its own mount, network, pid, uts, ipc and cgroup namespaces, the bridge lab0
# 192.168.1.1/24 and no external network. It runs in the background; ROOT/pid contains its pid 1, and killing it stops everything inside.
set -euo pipefail
umask 022
root=$1; here=$(cd "${0%/*}" && pwd)
. "$here/cgroups.sh"; . "$here/bridge-filter.sh"
# With --delegated, this process is alone in a scope that systemd has delegated, which becomes the root of its cgroups.
case ${2:-} in
  --delegated) exec unshare --cgroup -- "$0" "$root" --in-scope ;;
  --in-scope) mount -t tmpfs cover /sys/fs/cgroup; mount -t cgroup2 cgroup2 /sys/fs/cgroup ;;
esac
# Ends a lab of this directory whose boot was interrupted.
sweep_cgroups "$(lab_group "$root" || true)"
read -r unique < /proc/sys/kernel/random/uuid
group=coxswain-lab.${unique%%-*}.$$; make_cgroup "$group"; echo "$group" > "$root/cgroup"
# The weight of one busy process per CPU. With more, the lab would slow down the kubectl that waits for it.
weigh_cgroup "$group" $(( 1024 * $(nproc) ))
if ! in_user_namespace; then load_bridge_filter; fi
rm -f "$root/pid" "$root/ready" "$root/uplink.pid" "$root/ports.json" "$root"/nodes/*/pid
( unshare_in_cgroup "$group" -m -n -p -u -i -f --kill-child=SIGKILL --mount-proc --propagation private -- \
    /usr/bin/tini-static -s -- /bin/bash "$here/inside.sh" lab "$root" ) </dev/null >"$root/lab.log" 2>&1 &
unshare_pid=$!
exec {silence}<> <(:)
for _ in {1..3000}; do [ -e "$root/ready" ] && break; kill -0 $unshare_pid 2>/dev/null || { cat "$root/lab.log" >&2; exit 1; }; read -r -t 0.01 -u "$silence" || true; done
[ -e "$root/ready" ] || { echo "lab-up: the lab did not come up: $(cat "$root/lab.log")" >&2; exit 1; }
read -r pid < /proc/$unshare_pid/task/$unshare_pid/children || true; echo "$pid" > "$root/pid"
