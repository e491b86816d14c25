#!/bin/bash
# Usage: install-dependencies.sh [--test | --test-all]
#
# Installs the npm packages, and the Debian or Ubuntu packages that the tests need. Clusters need none of the latter,
# because nodes have their own root filesystem. With --test, installs only the tools of "make test-ci": no Java
# and no browsers. With either flag, it does not fail for lack of root. This is shell because it runs before any
# dependency is installed.
set -euo pipefail
cd "$(dirname "$0")/.."
scope=${1:-}
# "su" and cron omit these directories, which hold many of the executables below.
export PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
deploy/build/check-node.sh

# Each entry is PACKAGE=FILE, where FILE is a path or a command. PACKAGE|NAME adds the name in other distributions.
libraries=/usr/lib/$(uname -m)-linux-gnu
needed=(
  containerd=containerd runc=runc iptables=/usr/sbin/xtables-nft-multi nftables=/usr/sbin/nft iproute2=ip
  conntrack=/usr/sbin/conntrack containernetworking-plugins=/usr/lib/cni/ptp 'tini-static|tini=/usr/bin/tini-static'
  jq=jq curl=curl openssl=openssl haproxy=/usr/sbin/haproxy libjemalloc2="$libraries/libjemalloc.so.2"
  debian-archive-keyring=/usr/share/keyrings/debian-archive-keyring.gpg
)
# Tests that need one of these report when it is missing.
optional=(
  crun=crun 'kubernetes-client|kubectl=kubectl' ipset=/usr/sbin/ipset ipvsadm=/usr/sbin/ipvsadm
  slirp4netns=slirp4netns procps=ps unzip=unzip
)
tests=(
  etcd-client=etcdctl etcd-server=/usr/bin/etcd shellcheck=shellcheck uidmap=newuidmap xz-utils=xz ruby=ruby
  python3-kubernetes=/usr/lib/python3/dist-packages/kubernetes/__init__.py python3-pytest=pytest python3-pip=pip3
  zstd=zstd
)
# Only "make test-all" and the benchmarks need these.
[ "$scope" = --test ] || tests+=(
  debootstrap=/usr/sbin/debootstrap libfaketime="$libraries/faketime/libfaketimeMT.so.1"
  python3-httpx=/usr/lib/python3/dist-packages/httpx/__init__.py python3-h2=/usr/lib/python3/dist-packages/h2/__init__.py
  default-jre-headless=java ecj=ecj libokhttp-java=/usr/share/java/okhttp.jar libgoogle-gson-java=/usr/share/java/gson.jar
  chromium-headless-shell=chromium-headless-shell firefox-esr=firefox-esr libnss3-tools=certutil
  redis-server=/usr/bin/redis-server postgresql=/usr/lib/postgresql xfsprogs=/usr/sbin/mkfs.xfs
)
# absent ENTRY...: prints the packages whose file is missing.
absent() {
  local row
  for row in "$@"; do [ -e "${row#*=}" ] || command -v "${row#*=}" >/dev/null || echo "${row%%=*}"; done
}
has_package() { [[ $(apt-cache policy "$1" 2>/dev/null) = *'Candidate: '[0-9]* ]]; }
# offered NAME|NAME...: prints the first name under which apt has the package.
offered() {
  local name
  for name in ${1//|/ }; do
    # Debian 13 has an empty transitional package "kubernetes-client" for "kubectl".
    if [ "$name" = kubernetes-client ] && has_package kubectl; then continue; fi
    if has_package "$name"; then echo "$name"; return; fi
  done
}
# needs_root PACKAGES: fails, except before a run of tests, which leaves out those that need them.
needs_root() {
  [ -n "$scope" ] || fail "not installed: $1" 'run "sudo make deps"'
  echo "Some tests need packages that \"sudo make deps\" installs: $1"
}
# install_packages ENTRY...: fails only if a package in "needed" cannot be installed.
install_packages() {
  local missing required names=() lacking=() row name
  missing=$(absent "$@"); required=$(absent "${needed[@]}")
  [ -n "$missing" ] || return 0
  if ! command -v apt-get >/dev/null; then
    echo "Clusters and \"npm test\" need no more packages. Other tests need these (Debian names): ${missing//$'\n'/ }"
    return
  fi
  # Optional packages that apt does not have are not a reason to require root.
  if [ "$(id -u)" != 0 ]; then
    for row in $missing; do name=$(offered "$row"); [ -z "$name" ] || names+=("$name"); done
    [ -n "$required" ] || [ ${#names[@]} -gt 0 ] || return 0
    needs_root "${names[*]:-${required//$'\n'/ }}"
    return
  fi
  export DEBIAN_FRONTEND=noninteractive
  log=$(mktemp)
  # A failing source does not matter if the others have the packages.
  STEP_LOG=$log deploy/build/step.sh 'Updating package lists' sh -c 'apt-get -q update || true'
  for row in $missing; do
    name=$(offered "$row")
    if [ -n "$name" ]; then names+=("$name"); else lacking+=("${row%%|*}"); fi
  done
  for name in ${lacking[@]+"${lacking[@]}"}; do
    grep -qE "^$name(\||\$)" <<<"$required" || continue
    grep -m5 -E '^(E|W|Err)' "$log" >&2 || true
    fail "apt has no package $name, which the tests need" \
      'enable a source that has it (on Ubuntu: "add-apt-repository universe"), then run the command again'
  done
  [ ${#lacking[@]} -eq 0 ] || echo "apt does not have ${lacking[*]}; tests that need them are skipped"
  [ ${#names[@]} -gt 0 ] || return 0
  echo "installing: ${names[*]}"
  # Another process, such as unattended-upgrades, may hold apt's lock for a while.
  if ! STEP_LOG=$log deploy/build/step.sh 'Installing Debian packages' \
    apt-get -q -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "${names[@]}"; then
    tail -20 "$log" >&2
    fail 'apt-get could not install the packages' 'see the output above'
  fi
  required=$(absent "${needed[@]}")
  [ -z "$required" ] || fail "these packages do not provide the expected files: ${required//$'\n'/, }" \
    'install the files manually; this distribution puts them elsewhere'
  # Debian enables and starts the services of new packages. The tests start their own instances.
  if [ -d /run/systemd/system ]; then
    dpkg -L "${names[@]}" | sed -nE 's|^(/usr)?/lib/systemd/system/([^/@]+\.service)$|\2|p' |
      sort -u | xargs -r systemctl disable --now --quiet || true
  fi
}
log=
trap 'rm -f "$log"' EXIT
if [ "$(uname -s)" = Linux ]; then install_packages "${needed[@]}" "${optional[@]}" "${tests[@]}"; fi
if [ "$scope" != --test ]; then make --no-print-directory node_modules; fi
if [ "$(uname -s)" = Linux ]; then
  deploy/fetch-clients.sh
  node test/support/fetch-etcd.ts
  # Ubuntu does not package kubectl.
  command -v kubectl >/dev/null || [ ! -x .cache/clients/kubectl ] || {
    [ "$(id -u)" = 0 ] || { needs_root kubectl; exit; }
    install -m 755 .cache/clients/kubectl /usr/local/bin/kubectl
    echo 'installed kubectl 1.36 as /usr/local/bin/kubectl, since apt has none'
  }
fi
