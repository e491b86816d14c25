#!/bin/bash
# uplink.sh ROOT LAB-PID [RANGE...]   Gives a cluster outbound access. TCP, UDP and ping leave through the sockets of one
# process on the host, and 10.0.2.3 asks the host's resolvers. The host gets no address, rule or route. ROOT/uplink.pid has
# the process. Each RANGE is a further address range of the cluster.
set -euo pipefail
root=$1 pid=$2 ranges=10.96.0.0/12,172.16.0.0/16,192.168.1.0/24
for range in "${@:3}"; do ranges+=,$range; done
# shellcheck source=deploy/node/cgroups.sh
. "${0%/*}/cgroups.sh"
command -v slirp4netns >/dev/null || { echo 'uplink: slirp4netns is not installed' >&2; exit 1; }
# The rules come first, so that no packet leaves without them. They reject the Service, pod and node ranges, the host's
# loopback (which slirp4netns maps into 10.0.2.0/24), and the addresses at which clouds hand out the host's credentials.
nsenter -t "$pid" -n -m iptables-restore -w << END
*nat
-A POSTROUTING -o uplink0 -j MASQUERADE
COMMIT
*filter
:COXSWAIN-UPLINK - [0:0]
-A FORWARD -o uplink0 -j COXSWAIN-UPLINK
-A OUTPUT -o uplink0 -j COXSWAIN-UPLINK
-A COXSWAIN-UPLINK -d 10.0.2.3/32 -p udp --dport 53 -j RETURN
-A COXSWAIN-UPLINK -d 10.0.2.3/32 -p tcp --dport 53 -j RETURN
-A COXSWAIN-UPLINK -d $ranges -j REJECT
-A COXSWAIN-UPLINK -d 10.0.2.0/24,127.0.0.0/8,0.0.0.0/8 -j REJECT
-A COXSWAIN-UPLINK -d 169.254.0.0/16,100.100.100.200/32,168.63.129.16/32 -j REJECT
COMMIT
END
mkfifo "$root/uplink.ready"; exec {ready}<>"$root/uplink.ready"; rm "$root/uplink.ready"
# In the cluster's cgroup, it ends with the cluster.
( if group=$(lab_group "$root"); then if is_unified; then group+=/init; fi; join_cgroup "$group"; fi
  exec setsid slirp4netns --configure --mtu=1500 --disable-host-loopback --ready-fd=$ready "$pid" uplink0 ) </dev/null >"$root/uplink.log" 2>&1 &
slirp=$!
for _ in {1..200}; do
  if read -r -t 0.1 -n 1 -u "$ready"; then echo "$slirp" > "$root/uplink.pid"; exit; fi
  kill -0 "$slirp" 2> /dev/null || break
done
kill "$slirp" 2> /dev/null || true
echo "uplink: slirp4netns did not start: $(< "$root/uplink.log")" >&2; exit 1
