#!/bin/bash
# boot.sh cluster [FLAG...]   Runs a cluster of one node ("coxswain single-node" with these flags) in this container.
# boot.sh machine             Makes this container a node on which "kubeadm init" and "kubeadm join" work, as under systemd.
set -euo pipefail
fail() { printf 'failed: %s\nfix: %s\n' "$1" "$2" >&2; exit 78; }
here=/usr/lib/coxswain
warnings=
warn() { echo "warning: $1" >&2; warnings+=$1$'\n'; }
# The host's proxy and the cluster's settings, from pkg/cluster/drivers/docker/node-files.ts.
if [ -e /etc/coxswain/boot.env ]; then set -a; . /etc/coxswain/boot.env; set +a; fi
case ${COXSWAIN_OFFLINE:-} in '' | 0 | false) offline=false ;; *) offline=true ;; esac

mount -t tmpfs -o mode=755 tmpfs /run 2> /dev/null ||
  fail 'this container may not mount file systems' 'start it with --cap-add=ALL --security-opt seccomp=unconfined --security-opt apparmor=unconfined'
mkdir -p /run/lock /run/netns
mount --make-rshared /

# Docker mounts the cgroups read-only.
grep -E ' - cgroup2? ' /proc/self/mountinfo | cut -d' ' -f5 | while read -r place; do mount -o remount,bind,rw "$place" 2> /dev/null || true; done
for folder in /sys/fs/cgroup/memory /sys/fs/cgroup; do if [ -e "$folder/cgroup.procs" ]; then break; fi; done
mkdir "$folder/coxswain-probe" 2> /dev/null || fail "the cgroups below /sys/fs/cgroup are read-only" 'start the container with --cap-add=ALL and --cgroupns=private'
rmdir "$folder/coxswain-probe"
. $here/cgroups.sh
if is_unified; then pass_controllers /sys/fs/cgroup; fi

{ echo 1 > /proc/sys/net/ipv4/ip_forward && echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet; } 2> /dev/null ||
  fail '/proc/sys is read-only' 'start the container with --security-opt systempaths=unconfined'
if [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ]; then echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables
else warn "a pod cannot reach a Service whose endpoint is on its own node: run 'sudo modprobe br_netfilter' on the engine's host"; fi

# Service and pod addresses that lead nowhere must not leave for the host's network, and pods must not reach a cloud's metadata service.
# Some clouds, and Podman, serve DNS at a link-local address.
iptables-restore --noflush <<'RULES' || fail 'iptables does not work in this container' "check that the kernel of the engine's host has nf_tables with iptables compatibility"
*filter
:COXSWAIN-GUARD - [0:0]
-A COXSWAIN-GUARD -m conntrack --ctdir REPLY -j RETURN
-A COXSWAIN-GUARD -d 10.96.0.0/12 -j REJECT
-A OUTPUT -o eth0 -j COXSWAIN-GUARD
-A FORWARD -o eth0 -j COXSWAIN-GUARD
COMMIT
RULES
guard() { iptables -A COXSWAIN-GUARD "$@"; }
for range in $(tr , ' ' <<< "${COXSWAIN_POD_CIDR:-172.16.0.0/16}"); do ip route replace unreachable "$range" metric 4000; done
if $offline; then
  # Other containers, and the pods of other nodes, are reached without the engine's gateway.
  for gateway in $(ip -4 route show default | cut -d' ' -f3); do
    for hook in output forward; do
      nft "add table ip coxswain-offline; add chain ip coxswain-offline $hook { type filter hook $hook priority 0; };
        add rule ip coxswain-offline $hook ct direction original rt ip nexthop $gateway reject" ||
        fail 'nft cannot isolate this container' "check that the kernel of the engine's host has nf_tables, or leave out --offline"
    done
  done
else
  for protocol in udp tcp; do guard -p $protocol --dport 53 -j RETURN; done
  for range in 169.254.0.0/16 100.100.100.200 168.63.129.16; do guard -d $range -j REJECT; done
  # The node itself may need a proxy or a mirror there.
  if [ -n "${COXSWAIN_HOST_LOOPBACK:-}" ]; then iptables -A FORWARD -d "$COXSWAIN_HOST_LOOPBACK" -j REJECT 2> /dev/null || true; fi
fi
sed -i -E "s/\"offline\":[a-z]+/\"offline\":$offline/" /etc/coxswain/images.json
# Mirrors that the cluster no longer has.
for file in /etc/containerd/certs.d/*/hosts.toml; do
  if [[ $(head -n 1 "$file") = '# Written by Coxswain.' && " ${COXSWAIN_HOSTS_FILES:-} " != *" ${file#*certs.d/} "* ]]; then rm "$file"; fi
done

# Docker's name server listens on the loopback, where no pod reaches it: pods ask the node's own address instead.
address=$(hostname -i | cut -d' ' -f1) docker_names=
if [ -n "${NO_PROXY:-}" ]; then NO_PROXY+=,$address; export NO_PROXY no_proxy=$NO_PROXY; fi
if grep -q '^nameserver 127' /etc/resolv.conf; then
  docker_names=yes; mkdir -p /run/systemd/resolve
  sed "s/^nameserver 127.*/nameserver $address/" /etc/resolv.conf > /run/systemd/resolve/resolv.conf
fi
forward_names() {
  local family rule
  { iptables-save -t nat; iptables-legacy-save -t nat; } 2> /dev/null | grep -E '^-A DOCKER_OUTPUT .*--to-destination' | while read -r rule; do
    case $rule in *udp*) family=udp ;; *) family=tcp ;; esac
    iptables -t nat -A PREROUTING -d "$address" -p $family --dport 53 -j DNAT --to-destination "${rule##* }"
  done
}

# containerd's images are part of this container's image. Links to them take the place of copies: they are only read.
seed_images() {
  local from=$here/containerd to=/var/lib/containerd layers=io.containerd.snapshotter.v1.overlayfs blobs=io.containerd.content.v1.content/blobs/sha256 database snapshot
  mkdir -p "$to/$blobs" "$to/$layers/snapshots"
  ln -s "$from/$blobs"/* "$to/$blobs/"
  for snapshot in "$from/$layers/snapshots"/*; do
    mkdir -p "$to/$layers/snapshots/${snapshot##*/}/work"
    ln -s "$snapshot/fs" "$to/$layers/snapshots/${snapshot##*/}/fs"
  done
  for database in io.containerd.metadata.v1.bolt/meta.db $layers/metadata.db; do
    mkdir -p "$to/${database%/*}"; cp "$from/$database" "$to/$database"
  done
}
# An overlay needs a real file system above it, and the kernel stacks only two.
check_overlay() {
  local probe=/var/lib/containerd/.probe
  mkdir -p $probe/{upper,work,merged}
  mount -t overlay overlay -o "lowerdir=$here,upperdir=$probe/upper,workdir=$probe/work" $probe/merged 2> /dev/null ||
    fail 'the kernel makes no overlay of /var/lib/containerd and the image' 'put a Docker volume at /var/lib/containerd, and see that Docker stores its own data on ext4 or xfs'
  umount $probe/merged; rm -rf $probe
}
if [ ! -e /var/lib/containerd/io.containerd.metadata.v1.bolt ]; then check_overlay; seed_images; fi

# The control plane serves the built-in and loaded images to all nodes, from its containerd's content.
serve_images() {
  local served=/var/lib/coxswain/served
  if [ ! -e $served/index.json ]; then
    mkdir -p $served; ln -sfn /var/lib/containerd/io.containerd.content.v1.content/blobs $served/blobs; cp $here/index.json $served/
  fi
  setsid -f $here/supervise.sh /var/log/registry.log - coxswain cluster registry --layout=$served --listen=0.0.0.0:5000 \
    ${COXSWAIN_MIRRORS:+"--mirrors=$COXSWAIN_MIRRORS"}
  if [ -n "${COXSWAIN_LOCAL_REGISTRY:-}" ]; then
    setsid -f $here/supervise.sh /var/log/local-registry.log - coxswain cluster local-registry
  fi
}

case ${1:-} in
  cluster)
    shift
    containerd > /var/log/containerd.log 2>&1 &
    exec coxswain single-node "$@" ;;
  machine)
    if [ -n "$docker_names" ]; then forward_names; fi
    if [ "$HOSTNAME" = m-k8s ]; then serve_images; fi
    kubelet='exec kubelet --config=/var/lib/kubelet/config.yaml --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf $(. /var/lib/kubelet/kubeadm-flags.env; echo "$KUBELET_KUBEADM_ARGS")'
    setsid -f $here/supervise.sh /var/log/containerd.log - containerd
    setsid -f $here/supervise.sh /var/log/kubelet.log /var/lib/kubelet/kubeadm-flags.env sh -c "$kubelet"
    printf %s "$warnings" > /run/booting; mv /run/booting /run/booted
    exec sleep infinity ;;
  *) fail "boot.sh: no such role: ${1:-}" 'use cluster or machine' ;;
esac
