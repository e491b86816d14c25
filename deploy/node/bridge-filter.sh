# shellcheck shell=bash
# Functions for the module br_netfilter, by which the frames of a machine's pods pass through iptables. Sourced by what starts and ends a lab.
# The setting belongs to a network namespace, and the module starts with 1 in this machine's own: there it would subject virtual machines on a bridge to
# the rules of Docker or a firewall. $loaded says that a lab has loaded the module.
loaded=/run/coxswain-br-netfilter
settings=/proc/sys/net/bridge
# The modules and the programs that load them are the host's, also in the toolbox.
on_host() { if [ -d /.host ]; then chroot /.host "$@"; else "$@"; fi; }
load_bridge_filter() {
  local file
  if [ -e $settings ] && ! grep -qs loading $loaded; then return; fi
  echo loading > $loaded
  if on_host modprobe br_netfilter 2> /dev/null; then for file in $settings/bridge-nf-call-*; do echo 0 > "$file"; done; echo > $loaded; else rm $loaded; fi
}
other_bridges() { # prints the bridges of other network namespaces: their owners, such as another lab, may need the module
  local own link place
  own=$(readlink /proc/self/ns/net)
  find /proc/[0-9]*/ns/net -printf '%l %p\n' 2> /dev/null | sort -u -k 1,1 | while read -r link place; do
    if [ "$link" != "$own" ]; then nsenter --net="$place" ip -o link show type bridge 2> /dev/null || true; fi
  done
}
unload_bridge_filter() {
  if [ ! -e $loaded ] || [ ! -w $loaded ] || [ -n "$(other_bridges)" ]; then return; fi
  # With a 1, somebody else has come to need it, unless its loading was interrupted.
  if grep -qs loading $loaded || ! grep -qsx 1 $settings/bridge-nf-call-*; then on_host rmmod br_netfilter 2> /dev/null || true; fi
  rm -f $loaded
}
