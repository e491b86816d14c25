#!/bin/bash
# Usage: libvirt.sh start WORK | in WORK COMMAND... | stop WORK
#
# Runs libvirt in its own network, mount and PID namespaces, without systemd or an external network. Everything in them,
# including VMs, ends with their PID 1. WORK must be a short path, because it holds sockets.
set -euo pipefail
verb=$1; [ "$verb" = inside ] || { mkdir -p "$2"; }
work=$(readlink -f "$2"); shift 2
# The PID may be reused after a reboot, so the command line must contain this directory.
first() { local pid; pid=$(cat "$work/pid" 2>/dev/null) && grep -qszxF "$work" "/proc/$pid/cmdline" && echo "$pid"; }
case $verb in
start)
  if first >/dev/null; then exit 0; fi
  rm -rf "$work/run"; mkdir -p "$work"/{etc,lib/images,lib/qemu,lib/dnsmasq,lib/boot,run,cache,log,home}
  cp -a /etc/libvirt/. "$work/etc/"; rm -f "$work/etc/qemu/networks/autostart/default.xml" "$work/etc/qemu/networks/default.xml"
  printf '%s\n' 'user = "root"' 'group = "root"' 'security_driver = "none"' 'cgroup_controllers = [ ]' 'namespaces = [ ]' 'remember_owner = 0' \
    'dynamic_ownership = 0' 'stdio_handler = "file"' >"$work/etc/qemu.conf"
  printf '%s\n' 'auth_unix_rw = "none"' 'auth_unix_ro = "none"' 'unix_sock_rw_perms = "0700"' "log_outputs = \"3:file:$work/libvirtd.log\"" >"$work/etc/libvirtd.conf"
  setsid unshare --mount --net --pid --fork --kill-child=SIGKILL --mount-proc --propagation private -- \
    /usr/bin/tini-static -s -- "$0" inside "$work" </dev/null >"$work/libvirtd.out" 2>&1 &
  for _ in $(seq 600); do [ -S "$work/run/libvirt-sock" ] && break; sleep 0.1; done
  [ -S "$work/run/libvirt-sock" ] || { cat "$work/libvirtd.out" >&2; exit 1; }
  tr -d ' ' <"/proc/$!/task/$!/children" >"$work/pid" ;;
inside)
  for pair in etc=/etc/libvirt lib=/var/lib/libvirt run=/run/libvirt cache=/var/cache/libvirt log=/var/log/libvirt; do
    mkdir -p "${pair#*=}"; mount --bind "$work/${pair%%=*}" "${pair#*=}"
  done
  # Uses the newer QEMU from fetch-qemu.sh, which must be at the package's own path.
  if [ -x "$work/qemu/usr/bin/qemu-system-x86_64" ]; then
    for part in usr/bin/qemu-system-x86_64 usr/lib/x86_64-linux-gnu/qemu usr/share/qemu usr/share/seabios; do mount --bind "$work/qemu/$part" "/$part"; done
  fi
  ip link set lo up
  exec /usr/sbin/libvirtd ;;
in)
  pid=$(first) || { echo "libvirt is not running in $work" >&2; exit 1; }
  export HOME=$work/home VAGRANT_HOME=$work/home/.vagrant.d VAGRANT_CHECKPOINT_DISABLE=1 VAGRANT_DEFAULT_PROVIDER=libvirt
  exec nsenter -t "$pid" -m -n -p --wd="$PWD" -- "$@" ;;
stop) if pid=$(first); then kill -KILL "$pid"; while [ -e "/proc/$pid" ]; do sleep 0.1; done; fi; rm -f "$work/pid" ;;
*) echo 'usage: libvirt.sh start|in|stop WORK [COMMAND...]' >&2; exit 2 ;;
esac
