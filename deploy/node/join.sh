#!/bin/sh
# Usage: join.sh COMMAND...
#
# Runs a command in the cgroup namespace of a sandbox or a node, after nsenter has entered its other namespaces. It
# joins the cgroup first: if cgroup v2 is mounted with "nsdelegate", as systemd does, a process from outside the
# namespace cannot start services in it.
#
# This is shell because it runs between nsenter and the command.

# Files that the cluster writes must be readable by containers that do not run as root.
umask 022
unset XDG_RUNTIME_DIR
for cgroup in /sys/fs/cgroup/init /sys/fs/cgroup/unified; do
  [ ! -w $cgroup/cgroup.procs ] || echo 0 > $cgroup/cgroup.procs
done

# If the user namespace maps only one ID, a seccomp filter makes calls that change IDs succeed without effect.
{ read -r _ _ count; read -r more; } < /proc/self/uid_map
filter=/usr/lib/coxswain/single-id.bpf
if [ "$count$more" = 1 ] && [ -e $filter ]; then set -- setpriv --seccomp-filter $filter "$@"; fi
exec nsenter -t 1 -C -- "$@"
