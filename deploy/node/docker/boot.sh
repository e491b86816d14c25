#!/bin/bash
# Usage: boot.sh cluster [FLAG...]
#
# The entry point of the node image: runs a single-node cluster ("coxswain single-node FLAG...") in this container. This
# is shell because it sets up mounts, cgroups and the firewall before any component starts, and then replaces itself
# with the container's main process.
set -euo pipefail
here=/usr/lib/coxswain
# The host's proxy and the cluster's settings, written by pkg/cluster/drivers/docker/node-files.ts.
if [ -e /etc/coxswain/boot.env ]; then set -a; . /etc/coxswain/boot.env; set +a; fi
case ${COXSWAIN_OFFLINE:-} in '' | 0 | false) offline=false ;; *) offline=true ;; esac

. $here/unlock.sh
[ "${1:-}" = cluster ] || fail "boot.sh: unknown command: ${1:-}" 'use "cluster"'
mount --make-rshared /
mkdir -p /lib/modules
. $here/cgroups.sh
. $here/ipv6.sh
if is_unified; then enable_controllers /sys/fs/cgroup; fi

{ echo 1 > /proc/sys/net/ipv4/ip_forward && echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet; } 2> /dev/null ||
  fail '/proc/sys is read-only' 'start the container with --security-opt systempaths=unconfined'

IFS=, read -r pod_range pod_range6 <<< "${COXSWAIN_POD_CIDR:-172.16.0.0/16}"
IFS=, read -r service_range _ <<< "${COXSWAIN_SERVICE_CIDR:-10.96.0.0/12}"

# The engine defines Docker's name for the host. Cluster DNS takes all three names from this line.
lookup='dns.lookup("host.docker.internal", 4, (_, address) => console.log(address ?? ""))'
host=$(timeout 20 node -e "$lookup" || true) ports=${COXSWAIN_LOOPBACK_PORTS:-}
if [ -n "$host" ] && ! grep -q host.coxswain.internal /etc/hosts; then
  echo "$host host.coxswain.internal host.docker.internal host.minikube.internal" >> /etc/hosts
fi

# Packets for unused Service and pod addresses must not reach the host's network.
add_guard_rules() {
  iptables-restore --noflush << RULES
*filter
:COXSWAIN-GUARD - [0:0]
-A COXSWAIN-GUARD -m conntrack --ctdir REPLY -j RETURN
-A COXSWAIN-GUARD -d $service_range -j REJECT
-A OUTPUT -o eth0 -j COXSWAIN-GUARD
-A FORWARD -o eth0 -j COXSWAIN-GUARD
COMMIT
RULES
}
# The first rules select the back end of iptables: nft if the kernel accepts them, and otherwise legacy.
if ! add_guard_rules; then
  mount --bind /usr/sbin/xtables-legacy-multi /usr/sbin/xtables-nft-multi
  add_guard_rules ||
    fail 'iptables does not work in this container' "run 'sudo modprobe -a nf_tables nft_compat' on the Docker host"
fi
load_module="run 'sudo modprobe br_netfilter' on the Docker host"
filter_bridge iptables || fail 'iptables cannot masquerade Service traffic' "$load_module"
# The Testcontainers module shows lines of this form to the user.
[ -e /proc/sys/net/bridge ] || echo "warning: NetworkPolicies do not apply between pods; $load_module" >&2
guard() { iptables -A COXSWAIN-GUARD "$@"; }
# Usage: reject_via ip|ip6 GATEWAY [EXCEPTION]. Rejects the connections that would leave through a gateway.
reject_via() {
  local hook
  for hook in output forward; do
    nft "add table $1 coxswain-offline;
      add chain $1 coxswain-offline $hook { type filter hook $hook priority 0; };
      ${3:+add rule $1 coxswain-offline $hook $3 accept;}
      add rule $1 coxswain-offline $hook ct direction original rt $1 nexthop $2 reject" ||
      fail 'nft cannot isolate this container' "check that the Docker host's kernel has nf_tables, or omit --offline"
  done
}
ip route replace unreachable "$pod_range" metric 4000
# The pod range can contain the host's address, as 192.168.0.0/16 does that of Docker Desktop.
if [ -n "$host" ] && ! ip route get "$host" > /dev/null 2>&1 && read -r _ _ gateway _ < <(ip -4 route show default); then
  ip route replace "$host" via "$gateway"
  iptables -t nat -A POSTROUTING -d "$host" -j MASQUERADE
fi
if [ -n "$pod_range6" ]; then
  enable_ipv6 || fail 'cannot enable IPv6 in this container' 'create the cluster without IPv6 ranges'
  filter_bridge ip6tables || fail 'ip6tables cannot masquerade Service traffic' "$load_module"
  # As with the other drivers, IPv6 stays inside the cluster.
  for gateway in $(ip -6 route show default | cut -d' ' -f3); do reject_via ip6 "$gateway"; done
fi
if $offline; then
  # Only external traffic uses Docker's gateway. Other containers and the pods of other nodes are reached directly.
  allowed=
  if [ -n "$host" ] && [ -n "$ports" ]; then allowed="ip daddr $host meta l4proto { tcp, udp } th dport { $ports }"; fi
  for gateway in $(ip -4 route show default | cut -d' ' -f3); do
    reject_via ip "$gateway" "$allowed"
  done
else
  # Pods must not reach a cloud metadata service. Some clouds, and Podman, serve DNS at a link-local address.
  for protocol in udp tcp; do guard -p $protocol --dport 53 -j RETURN; done
  # Rootless Podman gives the host this link-local address.
  if [ "$host" = 169.254.1.2 ]; then guard -d "$host" -j RETURN; fi
  for range in 169.254.0.0/16 100.100.100.200 168.63.129.16; do guard -d $range -j REJECT; done
  # Only pods are kept from the host's loopback. The node itself may need a proxy or a mirror there.
  if [ -n "${COXSWAIN_HOST_LOOPBACK:-}" ] && [ -n "$host" ]; then
    for port in ${ports//,/ }; do
      for protocol in udp tcp; do iptables -A FORWARD -d "$host" -p $protocol --dport "$port" -j ACCEPT; done
    done
    iptables -A FORWARD -d "$host" -j REJECT
  fi
fi
sed -i -E "s/\"offline\":[a-z]+/\"offline\":$offline/" /etc/coxswain/images.json
# Removes the configuration of mirrors that the cluster no longer uses.
for file in /etc/containerd/certs.d/*/hosts.toml; do
  [[ $(head -n 1 "$file") = '# Written by Coxswain.' ]] || continue
  [[ " ${COXSWAIN_HOSTS_FILES:-} " = *" ${file#*certs.d/} "* ]] || rm "$file"
done

# Docker's DNS server listens on the loopback interface, which pods cannot reach. They query the node's address instead.
address=$(hostname -i | tr ' ' '\n' | grep -m 1 -v :)
if [ -n "${NO_PROXY:-}" ]; then NO_PROXY+=,$address; export NO_PROXY no_proxy=$NO_PROXY; fi
if grep -q '^nameserver 127' /etc/resolv.conf; then
  mkdir -p /run/systemd/resolve
  sed "s/^nameserver 127.*/nameserver $address/" /etc/resolv.conf > /run/systemd/resolve/resolv.conf
fi

# containerd's images are part of the node image. They are only read, so symbolic links are enough.
seed_images() {
  local from=$here/containerd to=/var/lib/containerd database snapshot
  local layers=io.containerd.snapshotter.v1.overlayfs blobs=io.containerd.content.v1.content/blobs/sha256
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
# An overlay's upper directory cannot be on another overlay, and the kernel stacks at most two.
check_overlay() {
  local probe=/var/lib/containerd/.probe
  mkdir -p $probe/{upper,work,merged}
  mount -t overlay overlay -o "lowerdir=$here,upperdir=$probe/upper,workdir=$probe/work" $probe/merged 2> /dev/null ||
    fail 'cannot mount an overlay in /var/lib/containerd' \
      'mount a Docker volume at /var/lib/containerd, and check that Docker stores its data on ext4 or xfs'
  umount $probe/merged; rm -rf $probe
}
if [ ! -e /var/lib/containerd/io.containerd.metadata.v1.bolt ]; then check_overlay; seed_images; fi

containerd > /var/log/containerd.log 2>&1 &
exec coxswain single-node "${@:2}"
