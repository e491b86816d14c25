#!/bin/bash
# Starts the Vagrantfile's VMs under software emulation, and runs the course's steps on them. Requires root and about an
# hour. The VMs have no external network, and are removed afterwards.
#
# WORKERS=0 tests only the control plane. KEEP=1 keeps the VMs for inspection. VAGRANT_WORK is a directory with a short
# path, which caches the image. After KEEP=1, RESUME=TEXT continues with the step whose title contains TEXT.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
here=$PWD/test/platforms/vagrant work=${VAGRANT_WORK:-${VAGRANT_LAB:-/tmp/coxswain-vagrant}} workers=${WORKERS:-2}
clone="$work/My Projects/coxswain"
source test/platforms/steps.sh
export EMULATION=1 IMAGE_MIRROR=http://127.0.0.1:8099 WORKERS=$workers VAGRANT_NO_COLOR=1 VAGRANT_DOTFILE_PATH=$work/lab/machines VAGRANT_CWD=$clone/vagrant
export KUBECONFIG=$work/state/kubeconfig
# The VMs start one at a time, because they share the CPUs that emulate them.
export VAGRANT_NO_PARALLEL=1
[ -n "${RESUME:-}" ] || rm -rf "$work/state"
mkdir -p "$work/state"
# The VMs cannot download anything, so packages and images come from the checkout.
ln -sfn "$PWD/.coxswain/cache" "$work/state/cache"

in_libvirt() { "$here/libvirt.sh" in "$work/lab" "$@"; }
on() { local vm=$1; shift; in_libvirt ssh -F "$work/state/vagrant-ssh-config" "$vm" "$@"; }
kubectl() { in_libvirt "$PWD/.cache/clients/kubectl" --request-timeout=5m "$@"; }
finish() {
  if [ -z "${KEEP:-}" ]; then
    in_libvirt vagrant destroy --force >/dev/null 2>&1 || true
    "$here/libvirt.sh" stop "$work/lab"
  fi
  summarize
}

package() { rm -rf "$clone" && "$here/windows-clone.sh" "$clone" && node dist/coxswain/start.cjs internal build-images; }
image() { "$here/make-image.sh" "$work" "$clone/dist/package/coxswain_build_amd64.deb"; }
start_libvirt() {
  "$here/fetch-qemu.sh" "$work/lab/qemu"
  "$here/libvirt.sh" start "$work/lab"
  # The server ends with libvirt's namespaces.
  in_libvirt setsid --fork python3 -m http.server --bind 127.0.0.1 --directory "$work/mirror" 8099 &>/dev/null
  # Removes what an earlier run has kept, so that "vagrant up" creates the box.
  in_libvirt vagrant destroy --force
  rm -rf "$work"/lab/lib/images/*_box_image_* "$work/lab/home/.vagrant.d/boxes"
  in_libvirt virsh pool-refresh default || true
}
up() {
  in_libvirt env "PATH=$here/from-clone:$PATH" "WINDOWS_CLONE=$clone" \
    node dist/coxswain.cjs create --reuse --preset=tutorial --driver=vagrant --workers="$workers" --state-dir="$work/state"
}
fails_without_kvm() { # the host may have /dev/kvm, so Vagrant gets a /dev without it
  local hide='mount -t tmpfs -o mode=755 dev "$0" && cp -a /dev/{null,urandom,fd,std*} "$0" && mount --move "$0" /dev && exec "$@"'
  mkdir -p "$work/dev"
  ! EMULATION='' in_libvirt unshare --mount bash -c "$hide" "$work/dev" vagrant up >"$work/refusal" 2>&1 &&
    grep -q '^failed: this host has no KVM' "$work/refusal"
}
nodes_have_their_addresses() {
  local expected='m-k8s=192.168.1.10 ' i
  for ((i = 1; i <= workers; i++)); do expected+="w$i-k8s=192.168.1.$((100 + i)) "; done
  [ "$(kubectl get nodes -o 'jsonpath={range .items[*]}{.metadata.name}={.status.addresses[?(@.type=="InternalIP")].address} {end}')" = "$expected" ]
}
disk_has_grown() { on m-k8s 'df -BG --output=size /' | grep -x ' *20G'; }
kubelet_is_a_service() { on m-k8s 'systemctl status kubelet | grep "active (running)" && sudo journalctl -u kubelet | grep -m1 "kubelet\["'; }
crictl_lists_the_control_plane() { # also checks etcdctl, which the backup lessons need
  on m-k8s 'sudo crictl ps --name "^(etcd|kube-apiserver)$" -q' | wc -l | grep -x 2
  on m-k8s 'sudo etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key --command-timeout 60s member list' | grep m-k8s
}
pod_limits_are_in_the_kernel() { # Debian's systemd mounts only cgroup v2
  local limits="{ requests: { cpu: 10m }, limits: { memory: 64Mi, cpu: 500m } }" uid folder
  kubectl apply -f - <<END
{ apiVersion: v1, kind: Pod, metadata: { name: limited }, spec: { nodeName: m-k8s, terminationGracePeriodSeconds: 1,
  containers: [{ name: nginx, image: 'nginx:1.26', resources: $limits }] } }
END
  kubectl wait pod/limited --for=condition=Ready --timeout=30m --request-timeout=0
  uid=$(kubectl get pod limited -o 'jsonpath={.metadata.uid}')
  folder=$(on m-k8s "stat -fc %T /sys/fs/cgroup | grep -x cgroup2fs >&2 && find /sys/fs/cgroup -name '*pod${uid//-/?}*' -type d")
  on m-k8s "cd $folder && cat memory.max cpu.max */memory.max && grep -c . */cgroup.procs" | tee /dev/stderr | grep -cx 67108864 | grep -x 2
  kubectl delete pod limited --wait=false
}
deploy_nginx() {
  kubectl apply -f deploy/demo/nginx-deployment.yaml
  kubectl expose deployment nginx-deployment --port=80 --type=NodePort
  kubectl rollout status deployment/nginx-deployment --timeout=30m
}
serves_nginx() { "${@:2}" curl -sS --max-time 60 "http://$1/" | grep '<title>Welcome to nginx'; }
service_answers() {
  local port ip
  port=$(kubectl get service nginx-deployment -o 'jsonpath={.spec.ports[0].nodePort}')
  ip=$(kubectl get service nginx-deployment -o 'jsonpath={.spec.clusterIP}')
  eventually serves_nginx "192.168.1.10:$port" in_libvirt
  eventually serves_nginx "$ip" on w1-k8s
}
drain() {
  kubectl drain w1-k8s --ignore-daemonsets --timeout=30m --request-timeout=0
  [ -z "$(kubectl get pods -l app=nginx --field-selector spec.nodeName=w1-k8s -o name)" ]
  kubectl rollout status deployment/nginx-deployment --timeout=30m
}
is_ready() { [ "$(kubectl get node "$1" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}')" = "$2" ]; }
halt() { in_libvirt vagrant halt w1-k8s && eventually is_ready w1-k8s Unknown; }
start_again() { in_libvirt vagrant up w1-k8s && eventually is_ready w1-k8s True && kubectl uncordon w1-k8s; }

trap finish EXIT
step 'Debian package from a clone as Git for Windows writes it' package
step 'cloud image of Debian 13 with the package' image
step 'libvirt in a network of its own' start_libvirt
step 'a host without KVM is rejected with a fix' fails_without_kvm
step "m-k8s and $workers workers, every node Ready (coxswain create)" up
step 'each node has its address of the host-only network' nodes_have_their_addresses
step 'the file system fills the 20 GB disk' disk_has_grown
step 'systemctl status kubelet, journalctl -u kubelet' kubelet_is_a_service
step 'crictl ps, etcdctl member list' crictl_lists_the_control_plane
step "a pod's limits are in the kernel's cgroup v2" pod_limits_are_in_the_kernel
if [ "$workers" -gt 0 ]; then
  step "the course's nginx Deployment" deploy_nginx
  step 'its Service responds on a node port and in the cluster' service_answers
  step 'kubectl drain w1-k8s' drain
  step 'vagrant halt w1-k8s; the node becomes Unknown' halt
  step 'vagrant up w1-k8s; the node is Ready again' start_again
fi
