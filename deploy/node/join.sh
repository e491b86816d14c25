#!/bin/sh
# join.sh COMMAND...   Runs a command that has entered all namespaces of a lab or a node but the cgroup namespace. It
# joins the cgroup first: where cgroup2 is mounted with "nsdelegate", as systemd does, a process from outside could not
# start services there. What the cluster writes is for programs that are not root, too.
umask 022
unset XDG_RUNTIME_DIR
for group in /sys/fs/cgroup/init /sys/fs/cgroup/unified; do
  [ ! -w $group/cgroup.procs ] || echo 0 > $group/cgroup.procs
done
{ read -r _ _ count; read -r more; } < /proc/self/uid_map
filter=/usr/lib/coxswain/single-id.bpf
if [ "$count$more" = 1 ] && [ -e $filter ]; then set -- setpriv --seccomp-filter $filter "$@"; fi
exec nsenter -t 1 -C -- "$@"
