#!/bin/bash
# Usage: init-node.sh ROOT NAME
#
# Initializes a node: assembles its file system and configures its network. Creates /run/.ready when it is done.
# pkg/cluster/drivers/namespaces/boot.ts writes its inputs to ROOT/nodes/NAME, and afterwards starts the services.
#
# This is shell because it runs as the child of PID 1 and calls pivot_root, which would break a running Node.js. It
# prefers builtins, because every process that it starts slows down each boot.
set -euo pipefail
root=$1 name=$2
node=$root/nodes/$name
new_root=/run/disk
. "${0%/*}/cgroups.sh"
. "${0%/*}/network.sh"

# The node's directory is out of reach after pivot_root, so everything is read first.
host_name=$name directories=() cgroup_links=() spec_edits=() share_sources=() share_targets=() share_options=()
# These have an IPv4 entry and then, in a dual-stack cluster, an IPv6 entry.
addresses=() gateways=() service_ranges=()
# shellcheck source=/dev/null
. "$node/boot.env"
hosts=$(< "$root/hosts")

mount_disk() {
  local directory
  # A volatile overlay leaves a mark that fails the next mount.
  for directory in "${directories[@]}"; do
    if [[ $directory = */work && -e $node/$directory/work/incompat ]]; then rm -r "$node/$directory/work/incompat"; fi
  done
  mkdir -p "${directories[@]/#/"$node/"}"
  [ -d "$node/var-lib/root" ] || mkdir -m 700 "$node/var-lib/root"
  mount --all --fstab "$node/fstab" --types overlay,none
  # With the newer mount API, mount sets the atime options of /proc and /sys only after the kernel has checked them.
  LIBMOUNT_FORCE_MOUNT2=always mount --all --fstab "$node/fstab" --types nooverlay,none
  link_cgroups $new_root "${cgroup_links[@]}"
}

# Shared paths wait in the node's /run until after pivot_root, so that a symbolic link on the node's disk cannot
# redirect a mount into the host's directories.
stage_shares() {
  local index staged
  mkdir $new_root/run/shares
  for index in "${!share_sources[@]}"; do
    staged=$new_root/run/shares/$index
    [ -d "${share_sources[index]}" ] || : > "$staged"
    mount --mkdir -o "${share_options[index]}" -- "${share_sources[index]}" "$staged"
  done
}

# All nodes get the volumes of the first one, as pkg/api/shared-directories.ts describes. That node may be running, and
# can replace a directory with a link to the host's files, so each directory is checked after it has been entered.
mount_shared_volumes() {
  local home=$root/nodes/m-k8s/var-lib part parent=..
  [ -d "$home" ] || mkdir -p "$home"
  cd "$home"
  for part in coxswain volumes; do
    [ -d $part ] || mkdir $part 2> /dev/null || true
    cd $part && [ $parent -ef "$home" ] || return 0
    parent+=/..
  done
  mount --mkdir --no-canonicalize -o bind,private . $new_root/run/coxswain-volumes
}

switch_root() {
  cd $new_root
  pivot_root . .
  umount --lazy .
  cd /
  hash -r
}

# The volumes of a kind cluster must not be on an overlay, where pods could not create their own. Files that are already
# there stay visible.
mount_local_path() {
  local name=local-path-provisioner
  compgen -G "/var/$name/*" > /dev/null && return
  mkdir -p /var/$name /var/lib/$name
  mount --bind /var/lib/$name /var/$name
}

# The rest of /dev is the host's.
mount_shared_memory() {
  if [ -d /dev/shm ]; then mount -t tmpfs -o nosuid,nodev shm /dev/shm; fi
}

mount_shares() {
  local index staged target
  mount_shared_memory
  for index in "${!share_targets[@]}"; do
    staged=/run/shares/$index target=${share_targets[index]}
    if [ ! -d "$staged" ] && [ ! -e "$target" ]; then
      mkdir -p "${target%/*}/"
      : > "$target"
    fi
    if [ -e "$target" ]; then mount --move "$staged" "$target"; else mount --mkdir --move "$staged" "$target"; fi
    [ "$target" != /dev ] || mount_shared_memory
  done
}

configure_system() {
  local id line
  mkdir -p /run/lock /run/netns /lib/modules /etc/kubernetes/manifests /etc/cni/net.d /etc/modules-load.d
  # Guides for kubeadm edit this file.
  [ -e /etc/fstab ] || echo '# This node does not read this file when it boots. Run "mount -a".' > /etc/fstab
  hostname "$host_name"
  echo "$host_name" > /etc/hostname
  if [ ! -s /etc/machine-id ]; then
    read -r id < /proc/sys/kernel/random/uuid
    echo "${id//-/}" > /etc/machine-id
  fi
  while read -r line; do
    [[ $'\n'$(< /etc/hosts)$'\n' == *$'\n'"$line"$'\n'* ]] || echo "$line" >> /etc/hosts
  done <<< "$hosts"
  # tools/crun-rootless applies these to the config.json of each container.
  [ ${#spec_edits[@]} = 0 ] || printf '%s\n' "${spec_edits[@]}" > /run/spec-edits.sed
  [ -e /etc/crictl.yaml ] || echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' > /etc/crictl.yaml
  replace_null_device
  set_product_uuid
  mount --make-rshared /
}

# crun gives a container's standard input to the container's user, and that is usually /dev/null. It must not be the
# host's. Without root, neither mknod nor that change of the owner is possible.
replace_null_device() {
  if { mknod -m 666 /run/null c 1 3 && true < /run/null; } 2> /dev/null; then mount --bind /run/null /dev/null; fi
}

# Kubernetes expects each node to have its own system UUID.
set_product_uuid() {
  local id file=/sys/class/dmi/id/product_uuid
  [ -e $file ] || return 0
  read -r id < /etc/machine-id
  echo "${id:0:8}-${id:8:4}-${id:12:4}-${id:16:4}-${id:20}" > /run/product_uuid
  # A pod with a user namespace can mount sysfs only while the node has a mount of it in which nothing is covered.
  mount --mkdir --bind /sys /run/sysfs
  mount --bind -o ro /run/product_uuid $file
}

# A pod that enters the node has its own PATH, so the programs are also where kind's nodes have them. The links stay
# valid in a copy of this disk, and do not replace the user's files.
link_programs() {
  local program links=()
  ln -s "${root%/*}/bin" /run/programs
  for program in /run/programs/*; do
    if [ -f "$program" ] && [ -x "$program" ]; then links+=("$program"); fi
  done
  ln -s -t /usr/bin "${links[@]}" || true
  ln -s -t /usr/local/bin /run/programs/crictl /usr/bin/{containerd,ctr} || true
} 2> /dev/null

# The port forwarder reaches an endpoint whose node is unknown through any node, which must then see the replies too.
forwarder_rules='*nat
-A POSTROUTING -s GATEWAY -o eth0 -j MASQUERADE
COMMIT'

configure_network() {
  # The host creates eth0 while the node boots. A read from an idle pipe sleeps without starting a process.
  local idle name
  exec {idle}<> <(:)
  until [ -e /sys/class/net/eth0 ]; do read -r -t 0.003 -u "$idle" || true; done
  exec {idle}<&-
  ip -batch - << END
link set lo up
addr add ${addresses[0]} dev eth0
link set eth0 up
route add default via ${gateways[0]}
END
  # A new network namespace inherits these from the host. The values are kind's.
  for name in all default eth0; do
    echo 1 > /proc/sys/net/ipv4/conf/$name/rp_filter
    echo 0 > /proc/sys/net/ipv4/conf/$name/arp_ignore
  done
  # Pods must not reach the cluster's registry, which pulls with the user's credentials.
  route_pods "${service_ranges[0]}" "*mangle
-A FORWARD -d ${gateways[0]}/32 -p tcp --dport 5000 -j DROP
COMMIT
${forwarder_rules/GATEWAY/"${gateways[0]}"}"
}

configure_ipv6() {
  enable_ipv6
  ip -batch - << END
addr add ${addresses[1]} dev eth0
route add ::/0 via ${gateways[1]}
END
  # Without NAT for IPv6, no Service of that family works, and kube-proxy reports that.
  ip6tables-restore --noflush -w <<< "${forwarder_rules/GATEWAY/"${gateways[1]}"}" || true
}

mount_disk
stage_shares
mount_shared_volumes
switch_root
mount_local_path
mount_shares
configure_system
link_programs
configure_network
[ ${#addresses[@]} = 1 ] || configure_ipv6
echo > /run/.ready
exec sleep infinity
