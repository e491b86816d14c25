#!/bin/sh
# Usage: build-step.sh ARG...
#
# The runc of the build engine. It runs crun without cgroups, and gives each step a node's network and host names.
# This is shell because it runs for every step, and Node.js would start too slowly.
set -eu

adapt_bundle() {
  # Only a step on Docker's default network has hooks. They would connect a new namespace to the engine's bridge.
  # Each step gets its own copies of two files, which it may change.
  spec=$(jq --compact-output --arg bundle "$1" '
    def is_generated: test("^/var/lib/docker/(buildkit/executor|containers/[^/]+)/[^/]+$");
    def use_copy($name):
      (.mounts[] | select(.destination == "/etc/" + $name and (.source | is_generated)))
        |= (.source = $bundle + "/" + $name | .options -= ["ro"]);
    use_copy("hosts") | use_copy("resolv.conf")
    | if .hooks.prestart then del(.hooks, (.linux.namespaces[] | select(.type == "network"))) else . end
    | del(.linux.resources, .linux.cgroupsPath, .process.oomScoreAdj)' "$1/config.json")
  hosts=$(jq --raw-output 'first(.mounts[] | select(.destination == "/etc/hosts").source)' "$1/config.json")
  cat "${hosts:-/dev/null}" /etc/node-hosts > "$1/hosts"
  cp /etc/resolv.conf "$1/resolv.conf"
  chmod 644 "$1/hosts" "$1/resolv.conf"
  printf '%s\n' "$spec" | sed -f /etc/spec-edits.sed > "$1/config.json"
  { read -r _ _ count; read -r more || true; } < /proc/self/uid_map
  [ "$count$more" != 1 ] || adapt_to_one_id "$1/config.json"
}

adapt_to_one_id() {
  user=$(jq '.process.user.uid // 0' "$1")
  # A cluster with --substitute-root has no such file.
  [ ! -e /etc/user-switches.bpf ] || filter=/etc/user-switches.bpf
  if [ "$user" != 0 ] && [ -n "$filter" ]; then
    echo "cannot run this step as user $user, because your user has no subordinate IDs" >&2
    echo 'run "coxswain doctor" for the fix, or create the cluster with --substitute-root' >&2
    exit 1
  fi
  # /dev/pts cannot belong to the group "tty".
  sed -i 's/,"gid=5"//' "$1"
}

previous='' filter='' is_step=false
for arg in "$@"; do
  if [ "$previous" = --bundle ]; then
    adapt_bundle "$arg"
    is_step=true
  fi
  previous=$arg
done
set -- crun --root=/run/crun --cgroup-manager=disabled "$@"
[ -z "$filter" ] || set -- setpriv --seccomp-filter "$filter" "$@"
set -- nsenter --net=/run/network "$@"
$is_step && [ -e /etc/network-notice ] || exec "$@"
# A failed step's own error would only say that a connection was refused.
"$@" && exit
code=$?
cat /etc/network-notice >&2
exit $code
