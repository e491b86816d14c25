#!/bin/bash
# The entry point of each container of the node image.
#
# Usage: cluster-container.sh node [FLAG...]    Makes the container a node, and runs "coxswain single-node FLAG...".
#        cluster-container.sh health            Succeeds if that cluster is ready, and its API server responds.
#        cluster-container.sh kubeconfig [ADDR] Waits until it is ready, and prints a kubeconfig for HOST:PORT.
#
# The docker driver runs the copy in the installation of a cluster:
#
#        cluster-container.sh boot              Prepares the container for nodes in namespaces, and stays as its PID 1.
#        cluster-container.sh copy-nodes DIR    Gives the installation in DIR a copy of the image's node package.
#        cluster-container.sh relay-to-nodes    Runs "coxswain internal relay" on the nodes' network.
#        cluster-container.sh cluster agent     Runs "coxswain internal agent".
#        cluster-container.sh ARG...            Runs "coxswain ARG...".
#
# This is shell because it mounts file systems, enters namespaces and reaps processes.
set -euo pipefail
installation=${0%/deploy/*} packages=/usr/lib/coxswain/node_modules ready=/run/cluster-ready
program=$installation/dist/coxswain/start.cjs
[ -e "$program" ] || program=$installation/dist/coxswain.cjs
# After an upgrade, the container may still have an older image, whose Node.js cannot run the installation.
node=node
for file in "$installation"/node_modules/*/rootfs/usr/bin/node; do [ ! -x "$file" ] || node=$file; done
. "${0%/*}/../cgroups.sh"

# Pods inherit the limits of containerd. Docker 29 starts a container with a soft limit of 1024 open files.
ulimit -S -n hard -u hard

fail() { printf 'failed: %s\nfix: %s\n' "$1" "$2" >&2; exit 78; }

# Gives the container its own /run and writable cgroups.
unlock() {
  local fix='start the container with --privileged and --cgroupns=private' hierarchy=/sys/fs/cgroup/memory
  mount -t tmpfs -o mode=755 tmpfs /run 2> /dev/null || fail 'this container is not allowed to mount file systems' "$fix"
  mkdir -p /run/lock /run/netns
  [ -w /proc/sys/net/ipv4/ip_forward ] || fail '/proc/sys is read-only' "$fix"
  # Docker mounts the cgroups read-only.
  grep -E ' - cgroup2? ' /proc/self/mountinfo | cut -d' ' -f5 | while read -r mount_point; do
    mount -o remount,bind,rw "$mount_point" 2> /dev/null || true
  done
  [ -e $hierarchy/cgroup.procs ] || hierarchy=/sys/fs/cgroup
  mkdir $hierarchy/coxswain-probe 2> /dev/null || fail 'the cgroups below /sys/fs/cgroup are read-only' "$fix"
  rmdir $hierarchy/coxswain-probe
  is_unified || return 0
  [ -e /sys/fs/cgroup/cgroup.type ] || fail "this container has the host's cgroups" "$fix"
  enable_controllers /sys/fs/cgroup
}

# pkg/node/container does the rest: the network, the firewall and containerd.
run_node() {
  local state=/var/lib/coxswain/state.tar
  # The Testcontainers module writes the host's settings to this file.
  if [ -e /etc/coxswain/boot.env ]; then set -a; . /etc/coxswain/boot.env; set +a; fi
  # The module sets this for a container that it reuses, and creates the file only for a restart.
  if [ -n "${COXSWAIN_KEEP_STATE_IF:-}" ]; then rm "$COXSWAIN_KEEP_STATE_IF" 2> /dev/null || rm -f $state; fi
  # Without its state, a start creates a new cluster, which rejects the kubeconfig of the last one.
  rm -f /etc/kubernetes/admin.conf
  unlock
  mount --make-rshared /
  mkdir -p /lib/modules /etc/kubernetes/manifests /var/lib/coxswain
  set -- coxswain single-node --in-container --state=$state "$@"
  # With cgroup v1, engines mount only the container's cgroups, but create no namespace for them by default.
  is_unified || set -- unshare --cgroup "$@"
  exec "$@"
}

case $1 in
  node) run_node "${@:2}" ;;
  health) [ -s $ready ] && curl -ksS --noproxy '*' -m 20 "$(< $ready)/livez" || exit 1 ;;
  kubeconfig)
    until [ -s $ready ]; do sleep 0.1; done
    server=${2:+https://${2#https://}} name='\n\1tls-server-name: localhost'
    # The certificate cannot know other addresses of the engine's host.
    if [[ $server =~ ^$|^https://(localhost|127\.0\.0\.1): ]]; then name=; fi
    sed -E "s|^( +)server: (.*)|\1server: ${server:-\\2}$name|" /etc/kubernetes/admin.conf ;;
  boot)
    unlock
    if [ ! -e /dev/net/tun ]; then mkdir -p /dev/net; mknod -m 666 /dev/net/tun c 10 200 || true; fi
    # After "docker restart", the image may be older than the installation, which then needs the result of copy-nodes.
    if [ -e /use-nodes-of-image ]; then
      rm -rf "$installation/node_modules"
      ln -s $packages "$installation/node_modules"
      rm /use-nodes-of-image
    fi
    : > /run/booted
    trap exit TERM INT
    while true; do sleep infinity & wait $! || true; done ;;
  copy-nodes) rm -rf "$2/node_modules"; mkdir -p "$2"; cp -a $packages "$2/" ;;
  # In the sandbox's PID namespace, the relay exits with the nodes.
  relay-to-nodes)
    exec nsenter --target "$(< "$installation/../state/sandbox/pid")" --net --pid -- "$node" "$program" internal relay ;;
  # These words never change, so that the host can stop a cluster of any release.
  cluster) exec "$node" "$program" internal "${@:2}" ;;
  *) exec "$node" "$program" "$@" ;;
esac
