#!/bin/bash
# inside.sh lab ROOT | node ROOT NAME IP   Initializes a lab, or a node in it. Started by tini, which is
# pid 1. Every process that it starts slows each boot down, so it uses builtins, and one "mount" for most file systems.
set -euo pipefail
umask 022
kind=$1 root=$2 name=${3:-lab} table=() top=
. "${0%/*}/cgroups.sh"
add() { # add SOURCE FOLDER TYPE OPTIONS: one line of an fstab
  local fields=("$1" "$top$2" "$3" "$4")
  fields=("${fields[@]//\\/\\134}"); fields=("${fields[@]// /\\040}"); fields=("${fields[@]//$'\t'/\\011}")
  table+=("${fields[*]} 0 0")
}
add_cgroups() { # called before /sys is unmounted
  local folder controller
  # Runtimes want to find a cgroup file system, even one that they cannot use.
  if lacks_cgroups; then add "$name" /sys/fs/cgroup cgroup2 ro; return; fi
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then add cgroup2 /sys/fs/cgroup cgroup2 defaults; return; fi
  add "$name" /sys/fs/cgroup tmpfs mode=755
  for folder in /sys/fs/cgroup/*/; do
    folder=${folder%/} controller=${folder##*/}
    # systemd joins some controllers in one tree, with links to it from their names.
    if [ -L "$folder" ]; then links+=("$controller"); continue; fi
    case $controller in
      unified) add cgroup2 "$folder" cgroup2 X-mount.mkdir ;;
      systemd) add cgroup "$folder" cgroup none,name=systemd,X-mount.mkdir ;;
      *) add cgroup "$folder" cgroup "$controller,X-mount.mkdir" ;;
    esac
  done
}
mount_all() { # mount_all FILE: the file becomes the fstab
  local links=() targets=() link
  # "mount -a" skips what is there already, by its name: the node's name tells its file systems from those of the lab.
  add "$name" /run tmpfs mode=755; add "$name" /sys sysfs defaults; add_cgroups
  for link in "${links[@]}"; do targets+=("$(readlink "/sys/fs/cgroup/$link")"); done
  printf '%s\n' "${table[@]}" > "$1"
  [ -n "$top" ] || umount -l /sys
  mount -a -T "$1" || return
  for link in "${!links[@]}"; do ln -s "${targets[link]}" "$top/sys/fs/cgroup/${links[link]}"; done
}
case $kind in
lab)
  mount_all "$root/fstab"
  mkdir -p /run/lock /run/netns; hostname lab
  ip -batch - << 'END'
link set lo up
link add lab0 type bridge
addr add 192.168.1.1/24 dev lab0
link set lab0 up
route add prohibit default metric 4000
END
  echo 1 > /proc/sys/net/ipv4/ip_forward
  echo > "$root/ready" ;;
node)
  ip=$4 node=$root/nodes/$3; . "${0%/*}/disk.sh"
  hosts=$(< "$root/hosts") services=; if [ -e "$node/services" ]; then services=$(< "$node/services"); fi
  folders=("$node"/{mnt,srv,var-lib/{kubelet,cni},var-log/pods})
  disk=/run/own lower=/run/rootfs
  add "$node" $disk none bind,X-mount.mkdir; add "${root%/*}/cache/rootfs/." $lower none bind,ro,X-mount.mkdir
  top=/run/disk
  add_overlay / '' disk/% X-mount.mkdir; share_earlier_disks
  add /dev /dev none rbind; add proc /proc proc defaults
  add_overlay /etc /etc etc
  # Pod networks such as Flannel add their plugins here.
  add_overlay /opt/cni/bin /usr/lib/cni cni
  # Not overlays, so that the runtime and pods can make their own overlays in them.
  add $disk/var-lib /var/lib none bind; add $disk/var-log /var/log none bind
  add $disk/mnt /mnt none bind; add $disk/srv /srv none bind
  # One node uses nftables and the others legacy iptables, so that both are always tested.
  if [[ $name != ?2-k8s ]]; then add $lower/usr/sbin/xtables-legacy-multi /usr/sbin/xtables-nft-multi none bind; fi
  mkdir -p "${folders[@]}"; [ -d "$node/var-lib/root" ] || mkdir -m 700 "$node/var-lib/root"
  if [ -e "$root/mounts.json" ]; then
    mapfile -d '' mounts < <(jq --raw-output0 '.[] | .hostPath, .nodePath, if .readOnly then "ro" else "rw" end' "$root/mounts.json")
    # The lab's /run and /usr are not the host's.
    for ((at = 0; at < ${#mounts[@]}; at += 3)); do share "/.host${mounts[at]}" "${mounts[@]:at+1:2}"; done
  fi
  # Coxswain's own scripts and programs, at the same paths as on the host. Last, so that no mount hides them.
  for folder in "${0%/deploy/node/*}" "${root%/*}"/{bin,cache/node-docker}; do
    if [ -d "$folder" ]; then share "$folder" "$folder" ro; fi
  done
  mount_all "$node/fstab"; stage_shares; enter_disk; mount_shares
  mkdir -p /run/lock /run/netns /etc/kubernetes/manifests /etc/cni/net.d
  hostname "$name"; echo "$name" > /etc/hostname
  if [ ! -s /etc/machine-id ]; then read -r id < /proc/sys/kernel/random/uuid; echo "${id//-/}" > /etc/machine-id; fi
  while read -r host; do [[ $'\n'$(< /etc/hosts)$'\n' == *$'\n'"$host"$'\n'* ]] || echo "$host" >> /etc/hosts; done <<< "$hosts"
  mount --make-rshared /
  # node-up.sh plugs the cable in meanwhile.
  exec {silence}<> <(:); until [ -e /sys/class/net/eth0 ]; do read -r -t 0.01 -u "$silence" || true; done; exec {silence}<&-
  ip -batch - << END
link set lo up
addr add $ip/24 dev eth0
link set eth0 up
route add default via 192.168.1.1
END
  echo 1 > /proc/sys/net/ipv4/ip_forward; echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
  if [ -e /proc/sys/net/bridge ]; then echo 1 > /proc/sys/net/bridge/bridge-nf-call-iptables; else
    # Without br_netfilter, a pod's answer to a pod on the same node would bypass the Service's address translation.
    iptables -w -t mangle -A FORWARD -i cni0 -o cni0 -m conntrack --ctstate DNAT -j MARK --or-mark 0x1000
    iptables -w -t nat -A POSTROUTING -o cni0 -m mark --mark 0x1000/0x1000 -j MASQUERADE
  fi
  # Only nodes may ask for images, because those are pulled with the user's credentials.
  iptables-restore --noflush -w << 'END'
*mangle
-A FORWARD -d 192.168.1.1/32 -p tcp --dport 5000 -j DROP
COMMIT
*filter
:COXSWAIN-GUARD - [0:0]
-A COXSWAIN-GUARD -d 10.96.0.0/12 -j REJECT
-A OUTPUT -o eth0 -j COXSWAIN-GUARD
-A FORWARD -o eth0 -j COXSWAIN-GUARD
COMMIT
END
  # The services that start with the node.
  eval "$services"
  echo > /run/.ready ;;
esac
exec sleep infinity
