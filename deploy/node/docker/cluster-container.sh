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
#        cluster-container.sh relay-to-nodes    Runs "coxswain cluster relay" on the nodes' network.
#        cluster-container.sh ARG...            Runs "coxswain ARG...".
#
# This is shell because it mounts file systems, enters namespaces and reaps processes.
set -euo pipefail
installation=${0%/deploy/*} packages=/usr/lib/coxswain/node_modules ready=/run/cluster-ready
program=$installation/dist/coxswain/start.cjs
[ -e "$program" ] || program=$installation/dist/coxswain.cjs
. "${0%/*}/../cgroups.sh"
. "${0%/*}/../network.sh"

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

# reject_via ip|ip6 GATEWAY: rejects the connections that would leave through a gateway.
reject_via() {
  local hook
  for hook in output forward; do
    nft "add table $1 coxswain-offline;
      add chain $1 coxswain-offline $hook { type filter hook $hook priority 0; };
      add rule $1 coxswain-offline $hook ct direction original rt $1 nexthop $2 reject" ||
      fail 'nft cannot isolate this container' "check that the Docker host's kernel has nf_tables, or omit --offline"
  done
}

# Prints the first IPv4 address or range of a list.
first_ipv4() { tr ', ' '\n' <<< "$1" | grep -m 1 -v :; }

# Does for a container what the sandbox and the uplink process do for other nodes.
connect_node() {
  local host gateway range load_module="run 'sudo modprobe -a br_netfilter nf_tables nft_compat' on the Docker host"
  route_pods "$(first_ipv4 "$services,$default_services")" || fail 'iptables does not work in this container' "$load_module"
  iptables -I COXSWAIN-GUARD -m conntrack --ctdir REPLY -j RETURN
  # The Testcontainers module shows lines of this form to the user.
  [ -e /proc/sys/net/bridge ] || echo "warning: NetworkPolicies do not apply between pods; $load_module" >&2
  ip route replace unreachable "$(first_ipv4 "$pods,$default_pods")" metric 4000
  if [[ $pods$services = *:* ]]; then
    { enable_ipv6 && filter_bridge ip6tables; } || fail 'IPv6 does not work in this container' 'omit the IPv6 ranges'
    for gateway in $(ip -6 route show default | cut -d' ' -f3); do reject_via ip6 "$gateway"; done
  fi
  gateway=$(ip -4 route show default | cut -d' ' -f3 | head -n 1)

  # The engine defines Docker's name for the host. Cluster DNS takes all three names from this line.
  host=$(timeout 10 getent ahostsv4 host.docker.internal | awk '{ print $1; exit }' || true)
  if [ -n "$host" ]; then
    echo "$host host.coxswain.internal host.docker.internal host.minikube.internal" >> /etc/hosts
    # The pod range can contain the host's address, as 192.168.0.0/16 does that of Docker Desktop.
    if [ -n "$gateway" ] && ! ip route get "$host" &> /dev/null; then
      ip route replace "$host" via "$gateway"
      iptables -t nat -A POSTROUTING -d "$host" -j MASQUERADE
    fi
  fi
  # Docker's DNS server listens on the loopback interface, which pods cannot reach. They query the node instead.
  if grep -q '^nameserver 127' /etc/resolv.conf; then
    mkdir -p /run/systemd/resolve
    sed "s/^nameserver 127.*/nameserver $address/" /etc/resolv.conf > /run/systemd/resolve/resolv.conf
  fi

  # Only external traffic uses the gateway. Other containers are reached directly.
  if $offline; then [ -z "$gateway" ] || reject_via ip "$gateway"; return; fi
  # Pods must not reach a cloud metadata service. Some clouds and Podman have DNS or the host at a link-local address.
  for range in udp tcp; do iptables -A COXSWAIN-GUARD -p $range --dport 53 -j RETURN; done
  [ "$host" != 169.254.1.2 ] || iptables -A COXSWAIN-GUARD -d "$host" -j RETURN
  for range in 169.254.0.0/16 100.100.100.200 168.63.129.16; do iptables -A COXSWAIN-GUARD -d $range -j REJECT; done
  # Only pods are kept from the host's loopback. The node itself may need a proxy there.
  [ -z "${COXSWAIN_HOST_LOOPBACK:-}" ] || [ -z "$host" ] || iptables -A FORWARD -d "$host" -j REJECT
}

# containerd only reads the layers and blobs of the built-in images, so symbolic links to them are enough.
link_images() {
  local from to=/var/lib/containerd database snapshot
  local layers=io.containerd.snapshotter.v1.overlayfs blobs=io.containerd.content.v1.content/blobs/sha256
  [ ! -e $to/io.containerd.metadata.v1.bolt ] || return 0
  from=$(echo $packages/*/containerd)
  mkdir -p $to/$blobs $to/.probe/{upper,work}
  # An overlay's upper directory cannot be on another overlay, and the kernel stacks at most two.
  mount -t overlay overlay -o "lowerdir=$from,upperdir=$to/.probe/upper,workdir=$to/.probe/work" /mnt 2> /dev/null ||
    fail "cannot mount an overlay in $to" "mount a Docker volume at $to, and check that Docker's data is on ext4 or xfs"
  umount /mnt
  ln -s "$from/$blobs"/* $to/$blobs/
  for snapshot in "$from/$layers/snapshots"/*; do
    mkdir -p "$to/$layers/snapshots/${snapshot##*/}/work"
    ln -s "$snapshot/fs" "$to/$layers/snapshots/${snapshot##*/}/fs"
  done
  for database in $layers/metadata.db io.containerd.metadata.v1.bolt/meta.db; do
    install -D -m 600 "$from/$database" $to/$database
  done
}

run_node() {
  # The Testcontainers module passes the command of release 2.1.0, and writes the host's settings to this file.
  [ "${1:-}" != cluster ] || shift
  if [ -e /etc/coxswain/boot.env ]; then set -a; . /etc/coxswain/boot.env; set +a; fi
  case ${COXSWAIN_OFFLINE:-} in '' | 0 | false) offline=false ;; *) offline=true ;; esac
  default_pods=172.16.0.0/16 default_services=10.96.0.0/12
  pods=$default_pods services=$default_services address=$(first_ipv4 "$(hostname -i)")
  if [[ $* =~ .*--pod-network-cidr[=\ ]([^ ]+) ]]; then pods=${BASH_REMATCH[1]}; fi
  if [[ $* =~ .*--service-cidr[=\ ]([^ ]+) ]]; then services=${BASH_REMATCH[1]}; fi
  NO_PROXY=${NO_PROXY:-${no_proxy:-localhost}},$address,$pods,$services,.svc,.cluster.local
  export NO_PROXY no_proxy=$NO_PROXY
  unlock
  mount --make-rshared /
  mkdir -p /lib/modules
  connect_node
  link_images
  sed -i -E "s/\"offline\":[a-z]+/\"offline\":$offline/" /etc/coxswain/images.json
  set -- bash -c 'log=/var/log/containerd.log; . "$0"
    { containerd & keep_log_rotated $log & } &>> $log
    exec coxswain single-node "$@"' "${0%/*}/../rotate-log.sh" "$@"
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
    exec nsenter --target "$(< "$installation/../state/lab/pid")" --net --pid -- node "$program" cluster relay ;;
  *) exec node "$program" "$@" ;;
esac
