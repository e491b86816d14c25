#!/bin/bash
# install-dependencies.sh          Installs the npm packages, and the Debian or Ubuntu packages that the tests need. A
#                                  cluster needs none of the latter: its nodes have their own root filesystem.
# install-dependencies.sh --test   Installs what "make test" needs besides npm packages: no Java and no browsers.
set -euo pipefail
cd "$(dirname "$0")/.."
# "su" and cron leave these out, and many of these programs are in them.
export PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
fail() { printf 'failed: %s\nfix:    %s\n' "$1" "$2" >&2; exit 1; }
newer='install Node.js 24 (https://nodejs.org), or another one from 20.19 on'
command -v node >/dev/null || fail 'node is not installed' "$newer"
node -e 'const [a, b] = process.versions.node.split(".").map(Number); process.exit((a === 20 && b >= 19) || (a === 22 && b >= 3) || a > 22 ? 0 : 1)' || fail "node $(node --version) is not supported" "$newer"

# PACKAGE=PROGRAM, with other names that the package has elsewhere: PACKAGE|NAME=PROGRAM.
libraries=/usr/lib/$(uname -m)-linux-gnu
needed=(
  containerd=containerd runc=runc iptables=/usr/sbin/xtables-nft-multi nftables=/usr/sbin/nft iproute2=ip conntrack=/usr/sbin/conntrack
  containernetworking-plugins=/usr/lib/cni/bridge 'tini-static|tini=/usr/bin/tini-static' jq=jq curl=curl openssl=openssl haproxy=/usr/sbin/haproxy
  libjemalloc2="$libraries/libjemalloc.so.2" debian-archive-keyring=/usr/share/keyrings/debian-archive-keyring.gpg
)
# Tests that need one of these say so when it is missing.
optional=(
  crun=crun 'kubernetes-client|kubectl=kubectl' ipset=/usr/sbin/ipset ipvsadm=/usr/sbin/ipvsadm
  slirp4netns=slirp4netns procps=ps unzip=unzip
)
tests=(
  etcd-client=etcdctl etcd-server=/usr/bin/etcd shellcheck=shellcheck
  python3-kubernetes=/usr/lib/python3/dist-packages/kubernetes/__init__.py
)
# What only "make test-all" and the benchmarks need.
[ "${1:-}" = --test ] || tests+=(
  dnsperf=dnsperf debootstrap=/usr/sbin/debootstrap libfaketime="$libraries/faketime/libfaketimeMT.so.1"
  python3-httpx=/usr/lib/python3/dist-packages/httpx/__init__.py python3-h2=/usr/lib/python3/dist-packages/h2/__init__.py
  default-jre-headless=java ecj=ecj libokhttp-java=/usr/share/java/okhttp.jar libgoogle-gson-java=/usr/share/java/gson.jar
  chromium-headless-shell=chromium-headless-shell firefox-esr=firefox-esr
)
absent() { # absent ROW...: those of which the program is not there
  local row
  for row in "$@"; do [ -e "${row#*=}" ] || command -v "${row#*=}" >/dev/null || echo "${row%%=*}"; done
}
has_package() { [[ $(apt-cache policy "$1" 2>/dev/null) = *'Candidate: '[0-9]* ]]; }
offered() { # offered NAME|NAME...: the first name under which apt has a package with files
  local name
  for name in ${1//|/ }; do
    # Debian 13 has an empty package "kubernetes-client" that stands for "kubectl".
    if [ "$name" = kubernetes-client ] && has_package kubectl; then continue; fi
    if has_package "$name"; then echo "$name"; return; fi
  done
}
install_packages() { # install_packages ROW...: the required ones among them are in "needed"
  local missing required names=() lacking=() row name
  missing=$(absent "$@"); required=$(absent "${needed[@]}")
  [ -n "$missing" ] || return 0
  if ! command -v apt-get >/dev/null; then
    echo "Clusters and \"npm test\" work without more packages. The other tests need what Debian calls: ${missing//$'\n'/ }"
    return
  fi
  # Optional packages that apt does not have are no reason to ask for root each time.
  if [ "$(id -u)" != 0 ]; then
    for row in $missing; do name=$(offered "$row"); [ -z "$name" ] || names+=("$name"); done
    [ -n "$required" ] || [ ${#names[@]} -gt 0 ] || return 0
    fail "not installed: ${names[*]:-$required}" 'run "sudo make deps"'
  fi
  export DEBIAN_FRONTEND=noninteractive
  log=$(mktemp)
  # A source that fails does not matter if the others have the packages.
  STEP_LOG=$log deploy/build/step.sh "apt's lists" sh -c 'apt-get -q update || true'
  for row in $missing; do name=$(offered "$row"); if [ -n "$name" ]; then names+=("$name"); else lacking+=("${row%%|*}"); fi; done
  for name in ${lacking[@]+"${lacking[@]}"}; do
    ! grep -qE "^$name(\||\$)" <<<"$required" || { grep -m5 -E '^(E|W|Err)' "$log" >&2 || true; fail "apt has no package $name, which the tests need" 'enable the sources that have it (on Ubuntu: "add-apt-repository universe"), then run the command again'; }
  done
  [ ${#lacking[@]} -eq 0 ] || echo "apt does not have: ${lacking[*]}. What needs them is left out, and says so"
  [ ${#names[@]} -gt 0 ] || return 0
  echo "installing: ${names[*]}"
  # Another program, such as Ubuntu's own updates, may hold apt's lock for a while.
  STEP_LOG=$log deploy/build/step.sh 'Debian packages' apt-get -q -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "${names[@]}" || { tail -20 "$log" >&2; fail 'apt-get could not install them' 'see the output above'; }
  required=$(absent "${needed[@]}"); [ -z "$required" ] || fail "the packages are installed, but not the programs that the tests need of ${required//$'\n'/, }" 'install them by hand; this release of your system has them elsewhere'
  # Debian starts the services of its packages, now and at each boot. The cluster starts programs of its own.
  if [ -d /run/systemd/system ]; then
    dpkg -L "${names[@]}" | sed -nE 's|^(/usr)?/lib/systemd/system/([^/@]+\.service)$|\2|p' | sort -u | xargs -r systemctl disable --now --quiet || true
  fi
}
log=
trap 'rm -f "$log"' EXIT
if [ "$(uname -s)" = Linux ]; then install_packages "${needed[@]}" "${optional[@]}" "${tests[@]}"; fi
if [ "${1:-}" != --test ]; then make --no-print-directory node_modules; fi
if [ "$(uname -s)" = Linux ]; then
  deploy/fetch-clients.sh
  # Ubuntu has no package of kubectl.
  command -v kubectl >/dev/null || [ ! -x .cache/clients/kubectl ] || {
    [ "$(id -u)" = 0 ] || fail 'kubectl is not installed' 'run "sudo make deps", or install kubectl yourself'
    install -m 755 .cache/clients/kubectl /usr/local/bin/kubectl && echo 'installed kubectl 1.36 as /usr/local/bin/kubectl, since apt has none'
  }
fi
