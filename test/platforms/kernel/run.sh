#!/bin/bash
# Usage: run.sh [PART...]
#
# Boots a stock Debian 13 with its own kernel in QEMU, and creates clusters there. Requires root, dist/, kubectl from
# "make deps", and the cache of "coxswain internal build-images". The VM has no external network. The parts are:
#
#   namespaces, docker   An ordinary user logs in and creates a cluster with that driver. Each has its own boot, so that
#                        it finds no modules loaded. CREATE_FLAGS replaces --quick.
#   rootless-podman      The same with the docker driver on that user's Podman, and with a load and a build.
#   podman               The same as root.
#   nfs                  Root creates two nodes, whose pods share NFS volumes.
#   ecosystem            Root runs "make ecosystem" for PROJECTS, with the substitutes in IMAGES and MANIFESTS.
#   conformance          Root runs "make conformance" with E2E_TEST, FOCUS and that target's other variables.
#
# The default is "ecosystem" if PROJECTS is set, and otherwise the first five. virtual-machine.sh describes KEEP and
# RESUME.
set -euo pipefail
script=$(readlink -f "$0"); cd "${script%/*}/../../.."
here=$PWD/test/platforms/kernel cache=$PWD/.cache/kernel work=$PWD/.cache/kernel/run flags=${CREATE_FLAGS---quick}
key=$cache/system/key files=/home/files login=dev
[ $# -gt 0 ] || [ -z "${PROJECTS:-}" ] || set -- ecosystem
[ $# -gt 0 ] || set -- namespaces docker rootless-podman podman nfs
for part in "$@"; do
  [[ $part =~ ^(namespaces|docker|rootless-podman|podman|nfs|ecosystem|conformance)$ ]] ||
    { echo "run.sh: unknown part $part; use namespaces, docker, rootless-podman, podman, nfs, ecosystem or conformance" >&2; exit 2; }
done
[[ $* != *ecosystem* || -n ${PROJECTS:-} ]] || { echo 'run.sh: set PROJECTS to the projects to run' >&2; exit 2; }
[[ $* != *conformance* || ( -x ${E2E_TEST:-} && -n ${FOCUS:-} ) ]] ||
  { echo 'run.sh: set E2E_TEST to the path of e2e.test, and FOCUS to a few specs' >&2; exit 2; }
for directory in ${IMAGES:-} ${MANIFESTS:-}; do
  [[ $* != *ecosystem* || -d $directory ]] || { echo "run.sh: $directory does not exist" >&2; exit 2; }
done
source test/platforms/steps.sh
source test/platforms/virtual-machine.sh
source "$here/cluster-checks.sh"
source "$here/image-checks.sh"
source "$here/podman-checks.sh"
source "$here/root-checks.sh"

if [ "${IN_NETWORK:-}" != yes ]; then
  for program in qemu-system-x86_64 debootstrap ssh; do
    command -v $program >/dev/null || { echo "run.sh: needs $program; apt-get install qemu-system-x86 debootstrap openssh-client" >&2; exit 1; }
  done
  mkdir -p "$cache"
  "$here/make-system.sh" "$cache/system" >"$cache/system.log" 2>&1 || { tail "$cache/system.log" >&2; exit 1; }
  test/platforms/vagrant/fetch-qemu.sh "$cache/qemu"
  [[ $* != *docker* ]] || test/support/docker/fetch-docker.sh "${COXSWAIN_CACHE:-.cache}" >/dev/null
  [[ $* != *podman* ]] || BUILDKIT=$(node -e 'require("./test/support/buildkit.ts").fetchBuildKit().then(console.log)')
  BUILDKIT=${BUILDKIT:-} enter_network "$script" "$@"
fi

as_user() { log_in "$login" "PATH=/home/dev/bin:\$PATH; $*"; }
# Root's clusters are on the larger disk.
in_root_home() { as_root "export HOME=/home/root XDG_CACHE_HOME=/home/root/.cache TMPDIR=/home/root/tmp PATH=/home/dev/bin:\$PATH; cd; $*"; }
kubectl() { as_user kubectl "${@@Q}"; }

# The user has installed Coxswain and its node archive, so the guest builds no images.
make_home() { # make_home PART...
  local home=$work/home/dev modules=$work/home/dev/node_modules archive
  mkdir -p "$home/bin" "$modules/coxswain/dist"
  cp -a deploy package.json "$modules/coxswain/"; cp -a dist/{coxswain,coxswain.cjs,package.json} "$modules/coxswain/dist/"
  if [[ $* =~ namespaces|nfs|ecosystem|conformance ]]; then
    archive=$(node deploy/package/build-node-package.ts .coxswain/cache dist/coxswain.cjs "$work" --fast)
    mkdir "$modules/coxswain-node-linux-x64"; tar -xf "$archive" --strip-components=1 -C "$modules/coxswain-node-linux-x64"
  fi
  install "$(readlink -f "$(command -v node)")" .cache/clients/kubectl "$home/bin/"
  printf '#!/bin/sh\nexec node /home/dev/node_modules/coxswain/dist/coxswain/start.cjs "$@"\n' | install /dev/stdin "$home/bin/coxswain"
  if [[ $* =~ nfs|ecosystem|conformance ]]; then make_root_home "$work/home/root" "$modules/coxswain"; fi
  if [[ $* = *ecosystem* ]]; then install_ecosystem "$modules/coxswain" "$work/home/root"; fi
  if [[ $* = *conformance* ]]; then install_conformance "$modules/coxswain" "$work/home/root"; fi
  if [[ $* =~ docker|podman ]]; then make_engine_files "$work$files"; fi
  chown -R 1000:1000 "$home"
  [[ $* != *docker* ]] || "$here/make-docker-disk.sh" "$work/docker.img" "$work$files/node.tar"
  truncate -s 12G "$work/home.img"; mkfs.ext4 -q -F -m 0 -d "$work/home" "$work/home.img"
  rm -r "${work:?}/home"
}

# The guest has no registry and no Debian mirror.
make_engine_files() { # make_engine_files DIR
  mkdir -p "$1/buildkit"
  node dist/coxswain.cjs node-image
  install -m 644 .coxswain/cache/node.tar "$1/"; rm .coxswain/cache/node.tar
  write_image_archive "$1" .coxswain/cache/rootfs/usr/bin/busybox amd64
  [ -z "$BUILDKIT" ] || cp -a "$BUILDKIT" "$1/buildkit/"
  chmod -R a+rX "$1"
}

# Root has created a cluster before, so the images in its cache are unpacked.
make_root_home() { # make_root_home HOME PACKAGE
  mkdir -p "$1/tmp"
  XDG_CACHE_HOME=$1/.cache node "$2/dist/coxswain/start.cjs" internal build-images --state-dir "$work/state"
  rm -r "${work:?}/state"
}

boot() { # boot [QEMU-OPTION...]
  local qemu=(qemu-system-x86_64) usr=$cache/qemu/usr
  [ ! -e "$usr" ] ||
    qemu=(env "QEMU_MODULE_DIR=$usr/lib/x86_64-linux-gnu/qemu" "$usr/bin/${qemu[0]}" -L "$usr/share/seabios" -L "$usr/share/qemu")
  start_vm "${qemu[@]}" -cpu Westmere -icount shift=1 \
    -drive "file=$cache/system/system.img,format=raw,if=virtio,snapshot=on" \
    -drive "file=$work/home.img,format=raw,if=virtio,cache=unsafe" \
    -kernel "$cache/system/vmlinuz" -initrd "$cache/system/initrd" \
    -append 'root=/dev/vda rw console=ttyS0 quiet panic=-1 mitigations=off' "$@"
  step 'Debian boots with cgroup v2, and without the modules of a cluster' is_stock
}
is_stock() {
  eventually accepts_login
  as_root 'systemctl is-system-running --wait; uname -r; lsmod'
  as_user 'stat -fc %T /sys/fs/cgroup' | grep -x cgroup2fs
  as_root '! grep -E "^(overlay|bridge|br_netfilter|veth|tun|nf_tables|nf_conntrack) " /proc/modules'
}

# Debian's kernel lacks Ubuntu's restriction of user namespaces, so a profile of the test imposes it on the command.
restricted() { as_user aa-exec -p restricted -- "$@"; }
restrict() {
  as_root apparmor_parser -r <"$here/restricted.apparmor"
  ! restricted coxswain doctor >"$work/doctor.log" 2>&1 && grep 'failed *user namespaces' "$work/doctor.log"
}
install_profile() {
  as_root 'install -m 644 ~dev/node_modules/coxswain/deploy/apparmor/coxswain /etc/apparmor.d/ && apparmor_parser -r /etc/apparmor.d/coxswain'
  restricted coxswain doctor
  ! restricted unshare --user true
}
restarts_under_the_profile() {
  restricted coxswain stop; restricted coxswain start
  as_root 'cat /proc/$(pgrep -xo containerd)/attr/apparmor/current' | grep '^coxswain '
  request_nginx
}
no_cgroup_is_left() { eventually as_root '! find /sys/fs/cgroup -name "coxswain-lab.*" | grep .'; }
test_namespaces() {
  boot
  step 'coxswain doctor' as_user coxswain doctor
  step "coxswain create $flags" as_user coxswain create --offline --driver=namespaces "$flags"
  check_cluster
  step 'doctor fails if AppArmor denies user namespaces' restrict
  step "it passes with Coxswain's profile; other commands stay restricted" install_profile
  step 'the cluster restarts under the profile, and nginx responds' restarts_under_the_profile
  step 'coxswain delete' restricted coxswain delete
  step 'no cgroup is left' no_cgroup_is_left
}

start_docker() {
  as_root 'mkdir -p /var/lib/docker && mount /dev/vdc /var/lib/docker && systemctl start docker'
  as_user docker info | tee /dev/stderr | grep 'Cgroup Version: 2'
}
test_docker() {
  boot -drive "file=$work/docker.img,format=raw,if=virtio,cache=unsafe"
  step 'Docker starts' start_docker
  step "coxswain create --driver=docker $flags" as_user coxswain create --offline --driver=docker "$flags"
  check_cluster
  step 'the cluster restarts, and nginx responds' restarts
  step 'coxswain delete' as_user coxswain delete
  step 'no container is left' no_container_is_left docker
}

test_rootless-podman() { boot; check_podman "$flags"; }
test_podman() { local login=root; boot; check_podman "$flags"; }

test_conformance() { boot; step 'make conformance' run_conformance; }

# These two share a boot.
boot_for_root() { [ -n "$vm" ] || boot; }
test_nfs() { boot_for_root; check_nfs; }
test_ecosystem() { boot_for_root; step "make ecosystem PROJECTS=$PROJECTS" run_ecosystem; }

begin_run
step "the user's home directory" make_home "$@"
while [ $# -gt 0 ]; do
  echo "== $1"; "test_$1"
  [[ "$1 ${2:-}" =~ ^(nfs|ecosystem)\ (nfs|ecosystem)$ ]] || power_off
  shift
done
