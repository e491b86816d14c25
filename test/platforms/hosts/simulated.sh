#!/bin/bash
# Usage: simulated.sh [HOST...]
#
# Runs day.sh or lifecycle.sh on simulated hosts, by default on all of those in the case statement below. Requires root,
# dist/, and the cache of "coxswain internal build-images". No host has an external network.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
here=$PWD/test/platforms/hosts cache=$PWD/.coxswain/cache engine=$PWD/test/support/docker/engine.sh
work=$(mktemp -d /var/tmp/coxswain-host.XXXXXX); chmod 755 "$work"
home=$work/home lifecycle=$work/home/package/test/platforms/hosts/lifecycle.sh
trap '[ ! -e "$work/engine" ] || "$engine" stop "$work/engine"; rm -rf --one-file-system "$work"' EXIT
trap 'exit 143' TERM INT

# A user unpacks the images again, because their owners depend on the user's ID maps.
copy_cache() {
  mkdir -m 700 "$home"/cache{,/coxswain,/coxswain/images}
  node test/support/copy-build.ts "$cache" "$home/cache/coxswain/images"
}

on_linux() { # on_linux TRAITS [VARIABLE=VALUE]
  local buildkit
  copy_cache
  buildkit=$(node -e 'require("./test/support/buildkit.ts").fetchBuildKit().then(console.log)')
  mkdir "$home/cache/coxswain/buildkit"
  cp -a "$buildkit" "$home/cache/coxswain/buildkit/"
  [[ $1 != user* ]] || chown -hR 4321:4321 "$home/cache"
  "$here/simulate.sh" "$home" "$1 login" env "${@:2}" package/test/platforms/hosts/day.sh
}

# The stand-in for the official Node.js image has the libraries of the nodes' root filesystem, but only commands that
# every Debian system has.
import_base_image() {
  local commands=(bash sh dash cat mkdir mv rm sleep tar dpkg-deb xargs)
  [ ! -e "$cache/rootfs/usr/bin/node" ] || commands+=(node)
  local paths=(bin lib lib64 etc run tmp var usr/{lib,lib64,local,share} "${commands[@]/#/usr/bin/}")
  # Before version 1.35, tar exits with 1 if another checkout links to one of these shared files meanwhile.
  { tar -C "$cache/rootfs/" --warning=no-file-changed -c "${paths[@]}" || [ $? = 1 ]; } |
    "$engine" in "$work/engine" docker import - node:26-trixie-slim
}

# The CLI believes that it runs on macOS. Its files are in a mount namespace that the engine cannot see, and the Debian
# mirror is on its loopback interface.
on_macos() {
  "$engine" start "$work/engine" > /dev/null
  import_base_image
  copy_cache
  "$engine" in "$work/engine" setsid -f node "$here/flaky-mirror.cjs" "$cache/debs" 127.0.0.1 8099 &> /dev/null
  local snapshots=${lifecycle%/*}/snapshots.sh
  local macos=("$engine" in "$work/engine" env KEEP_NETWORK=1 "$here/simulate.sh" "$home" macos)
  "${macos[@]}" env DEBIAN_{MIRROR,ARCHIVE}=http://127.0.0.1:8099/debian "$lifecycle" --workers=1
  "${macos[@]}" "$snapshots" save
  "$here/simulate.sh" "$home" '' "$snapshots" move
  "${macos[@]}" "$snapshots" restore
  # Only "load" needs the docker command.
  ln -s "$("$engine" in "$work/engine" sh -c 'command -v docker')" "$home/bin/docker"
  "${macos[@]}" "${lifecycle%/*}/kind.sh"
  left=$("$engine" in "$work/engine" docker ps --all --quiet; ls "$work/engine/docker/volumes/coxswain/_data/clusters")
  [ -z "$left" ] || { echo "error: delete left $left"; exit 1; }
  "$engine" stop "$work/engine"
}

[ $# -gt 0 ] || set -- ubuntu fedora wsl hardened dev-container in-memory bad-network macos
for host in "$@"; do
  echo "== $host"; mkdir -m 755 "$home"
  case $host in
    ubuntu) on_linux 'user subordinate-ids apparmor umask=002' USER_ID=1234 ;;
    fedora) on_linux 'user subordinate-ids no-ip-tables home=/run/media/dev/data' USER_ID=1234 ;;
    wsl) on_linux 'user noatime' ;;
    hardened) on_linux 'user subordinate-ids apparmor umask=077 noexec-tmp' USER_ID=1234 ;;
    dev-container) on_linux 'no-ip-tables home=/usr/src/app' USER_ID=1234 ;;
    in-memory) on_linux 'home=/dev/shm/dev' USER_ID=1234 ;;
    bad-network) "$here/simulate.sh" "$home" '' "${lifecycle%/*}/bad-network.sh" "$cache/debs" ;;
    macos) on_macos ;;
    *) echo "simulated.sh: unknown host $host" >&2; exit 2 ;;
  esac
  rm -rf --one-file-system "$home"; echo "$host: ok"
done
