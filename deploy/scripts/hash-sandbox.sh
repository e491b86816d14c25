# shellcheck shell=bash
# Usage: nsenter --target=PID --net --ipc --uts hash-sandbox.sh PID
#
# Prints PID, and a hash of all that is configured in these namespaces. The parent must be in the node's network.
describe_network() {
  # The kernel adds link-local addresses and their routes a moment after the sandbox has started.
  ip -oneline -force -batch - <<< $'link\naddress\nroute show table all\nrule\nneighbor show nud permanent' | grep -v fe80:
  tc qdisc
  nft --stateless list ruleset
  grep -rs '' /proc/net/ip*_tables_names /proc/sys/net/{core,ipv4,ipv6}
}

describe() {
  grep -rs '' /proc/sys/kernel/{hostname,domainname,sem,shmall,shmmax,shmmni,msgmax,msgmnb,msgmni} /proc/sys/fs/mqueue
  [ /proc/self/ns/net -ef "/proc/$PPID/ns/net" ] || describe_network
}

echo "$1 $(describe 2>&1 | sha256sum)"
