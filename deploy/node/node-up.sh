#!/bin/bash
# node-up.sh ROOT NAME IP   Boots a node inside the lab, with its own namespaces and cgroups, and eth0 on lab0. ROOT/nodes/NAME/pid contains its pid 1;
# killing it powers the node off. What it writes survives a power-off. ROOT/nodes/NAME/services, if it exists, starts its services.
set -euo pipefail
root=$1 name=$2 ip=$3 dir=$1/nodes/$2; here=$(cd "${0%/*}" && pwd); . "$here/cgroups.sh"
mkdir -p "$dir"; rm -f "$dir/pid"
# What is left from before a power-off passes controllers on, and would take no process.
if is_unified && [ -d "/sys/fs/cgroup/$name" ]; then remove_tree "/sys/fs/cgroup/$name"; fi
make_cgroup "$name"
# The nodes share the host's CPUs, so the control plane, which all depend on, gets a higher weight than the workers.
case $name in m*) weigh_cgroup "$name" 8192 ;; *) weigh_cgroup "$name" 1024 ;; esac
( unshare_in_cgroup "$name" -m -n -p -u -i -f --kill-child=SIGKILL --mount-proc --propagation private -- \
    /usr/bin/tini-static -- /bin/bash "$here/inside.sh" node "$root" "$name" "$ip" ) </dev/null >"$dir/boot.log" 2>&1 &
starter=$!; pid=
is_running() { { read -r pid < "/proc/$starter/task/$starter/children" || [ -n "$pid" ]; } && read -r comm < "/proc/$pid/comm" && [ "$comm" = tini-static ]; }
is_up() { [ -e "/proc/$pid/root/run/.ready" ]; }
# Waits in this shell: three nodes boot at once, and each process costs them time.
exec {silence}<> <(:)
wait_until() {
  for _ in {1..6000}; do
    if "$@" 2>/dev/null; then return; fi
    kill -0 $starter 2>/dev/null || { echo "node-up: $name ended while booting: $(cat "$dir/boot.log")" >&2; exit 1; }
    read -r -t 0.01 -u "$silence" || true
  done
  echo "node-up: $name did not boot: $(cat "$dir/boot.log")" >&2; exit 1
}
wait_until is_running
if [ -e "/sys/class/net/v-$name" ]; then ip link del "v-$name"; fi
ip link add "v-$name" up master lab0 type veth peer name eth0 netns "$pid"
wait_until is_up
echo "$pid" > "$dir/pid"
