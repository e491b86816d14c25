#!/bin/bash
# Usage: fetch-docker.sh CACHE
#
# Prints the PATH entries for a Docker Engine that tests run on the host, or nothing if dockerd is installed. Debian's
# docker.io, and docker-cli since Debian 13, are unpacked into CACHE/docker once. They are not installed, because that
# would start a system service.
set -euo pipefail
if command -v dockerd > /dev/null; then exit 0; fi
cache=$(readlink -m "$1") to=$(readlink -m "$1")/docker
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
if [ ! -e "$to/.complete" ]; then
  command -v apt-get > /dev/null || fail 'dockerd is not installed' 'install Docker Engine 20.10 or newer'
  mkdir -p "$cache"; work=$(mktemp -d "$cache/.docker.XXXXXX"); trap 'rm -rf "$work"' EXIT
  download() { (cd "$work" && apt-get -qq -o APT::Sandbox::User=root -o Acquire::Retries=3 download docker.io) > "$work/log" 2>&1; }
  download || { apt-get -qq update > /dev/null 2>&1 && download; } || fail "the package docker.io could not be downloaded: $(tail -1 "$work/log")" 'check that apt can reach a Debian mirror, or install Docker Engine'
  (cd "$work" && apt-get -qq -o APT::Sandbox::User=root download docker-cli) > /dev/null 2>&1 || true
  for package in "$work"/docker*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x -C "$work" --wildcards './usr/bin/docker*' './usr/sbin/docker*' 2> /dev/null || true; done
  for program in bin/docker sbin/dockerd sbin/docker-proxy; do [ -e "$work/usr/$program" ] || fail "the package docker.io has no ${program#*/}" 'install Docker Engine 20.10 or newer'; done
  ln -sf "$(command -v tini-static || echo /usr/bin/tini-static)" "$work/usr/bin/docker-init"
  missing() { ldd "$work/usr/sbin/dockerd" | awk '/not found/ {print $1}'; }
  # Libraries start no service, so they can be installed.
  libraries=$(dpkg-deb -f "$work"/docker.io_*.deb Depends | tr ',' '\n' | sed -nE 's/^ *(lib[^ |(]+).*/\1/p')
  [ -z "$(missing)" ] || DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 install -y --no-install-recommends $libraries > "$work/log" 2>&1 || true
  [ -z "$(missing)" ] || fail "dockerd needs libraries that are not installed: $(missing | xargs)" "apt-get install $(echo $libraries)"
  chmod 755 "$work"; rm -f "$work"/*.deb "$work/log"; touch "$work/.complete"
  rm -rf "$to"; mv -T "$work" "$to" 2> /dev/null || [ -e "$to/.complete" ]
fi
echo "$to/usr/sbin:$to/usr/bin"
