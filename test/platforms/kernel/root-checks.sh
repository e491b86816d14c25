# shellcheck shell=bash
# Checks the features of a cluster that need root and a full kernel. The caller provides steps.sh and in_root_home.

root_kubectl() { in_root_home kubectl "${@@Q}"; }
# Each pod costs minutes on an emulated CPU.
idle_add_ons=metrics-server,ingress,volume-snapshots,address-announcer

# The server is another machine on the nodes' network, with the kernel's NFS server.
start_nfs_server() {
  in_root_home bash -es <<'END'
sandbox=$(pgrep -of init-sandbox.sh)
modprobe nfsd; mkdir -p /exported/{data,old}
ip netns add nfs
ip -n nfs link add eth0 mtu 9000 type veth peer name nfs mtu 9000 netns "$sandbox"
nsenter -t "$sandbox" -n ip link set nfs master lab0 up
printf '%s\n' 'link set lo up' 'link set eth0 up' 'addr add 192.168.1.100/24 dev eth0' | ip -n nfs -batch -
ip netns exec nfs sh -ec 'mountpoint -q /proc/fs/nfsd && umount /proc/fs/nfsd; mount -t nfsd nfsd /proc/fs/nfsd
  rpcbind; rpc.statd --no-notify
  exportfs -o rw,no_root_squash,no_subtree_check 192.168.1.0/24:/exported/data 192.168.1.0/24:/exported/old
  rpc.mountd; rpc.nfsd --grace-time 10 --lease-time 10 2' </dev/null
END
}

nfs_volume() { # nfs_volume NAME PATH [FIELDS]
  cat <<END
---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: $1 }, spec: { ${3:-} capacity: { storage: 10Gi },
  accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain, storageClassName: standard,
  nfs: { path: $2, server: 192.168.1.100 } } }
---
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: $1 }, spec: { volumeName: $1,
  accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } }, storageClassName: standard } }
END
}

nfs_pod() { # nfs_pod NAME NODE SCRIPT
  cat <<END
---
{ apiVersion: v1, kind: Pod, metadata: { name: $1 }, spec: { nodeName: $2, terminationGracePeriodSeconds: 1,
  volumes: [{ name: v4, persistentVolumeClaim: { claimName: my-pv } }, { name: v3, persistentVolumeClaim: { claimName: old } }],
  containers: [{ name: main, image: busybox, command: [sh, -ec, '$3'],
    volumeMounts: [{ name: v4, mountPath: /v4 }, { name: v3, mountPath: /v3 }] }] } }
END
}

is_ready() { root_kubectl wait --for=condition=Ready --timeout=10m "$@" || { root_kubectl describe "$@"; return 1; }; }

pods_mount_nfs() {
  # The first volume is the course's.
  { nfs_volume my-pv /exported/data
    nfs_volume old /exported/old 'mountOptions: [nfsvers=3],'
    nfs_pod writer m-k8s 'exec 3>/v3/lock 4>/v4/lock; flock 3; flock 4; echo three >/v3/file; echo four >/v4/file; sleep 1d'
    nfs_pod reader w1-k8s 'sleep 1d'
  } | root_kubectl apply -f -
  is_ready pod/writer pod/reader
}

pods_share_files_and_locks() {
  eventually in_root_home test -s /exported/data/file
  root_kubectl exec reader -- sh -exc 'grep " /v3 nfs .*vers=3" /proc/mounts; grep " /v4 nfs4 " /proc/mounts
    [ "$(cat /v3/file)" = three ]; [ "$(cat /v4/file)" = four ]
    for v in /v3 /v4; do flock -n 5 5>$v/free; if flock -n 5 5>$v/lock; then exit 1; fi; done'
}

deleted_pod_leaves_no_mount() {
  root_kubectl delete pod reader --timeout=10m
  eventually in_root_home "coxswain shell w1-k8s -- sh -c '! grep 192.168.1.100: /proc/mounts'"
}

pod_has_its_own_users() {
  root_kubectl apply -f - <<END
{ apiVersion: v1, kind: Pod, metadata: { name: own-users }, spec: { hostUsers: false, terminationGracePeriodSeconds: 1,
  containers: [{ name: main, image: busybox, command: [sleep, 1d] }] } }
END
  is_ready pod/own-users
  root_kubectl exec own-users -- cat /proc/self/uid_map | grep -E '^ +0 +65536 +65536$'
}

server_keeps_its_files() { in_root_home 'coxswain delete && grep four /exported/data/file && grep three /exported/old/file'; }

check_nfs() {
  step 'coxswain create, as root' in_root_home coxswain create --offline --driver=namespaces --workers=1 \
    --node-network=192.168.1.0/24 "--disable=$idle_add_ons,coredns"
  step 'an NFS server starts on the network of the nodes' start_nfs_server
  step 'pods on two nodes mount volumes with NFS 4 and NFS 3' pods_mount_nfs
  step 'they share files and locks' pods_share_files_and_locks
  step 'a deleted pod leaves no mount' deleted_pod_leaves_no_mount
  step 'a pod with hostUsers: false has its own user namespace' pod_has_its_own_users
  step 'coxswain delete, with a mounted volume; the server keeps its files' server_keeps_its_files
}

# Copies the runner of "make ecosystem" to an installed package, and the substitutes of PROJECTS to root's home.
install_ecosystem() { # install_ecosystem PACKAGE HOME
  local project kind directory
  test/support/bundle.sh test/upstream/ecosystem/main.ts --log-level=error "--outfile=$1/test/upstream/ecosystem.cjs"
  install -D -t "$1/.cache/clients" .cache/clients/{kubectl,helm}
  for kind in IMAGES MANIFESTS; do
    mkdir "$2/$kind"
    for directory in ${!kind:-}; do
      for project in $PROJECTS; do [ ! -e "$directory/$project" ] || cp -rL "$directory/$project" "$2/$kind/"; done
    done
  done
}

run_ecosystem() {
  local flags="--offline --disable=$idle_add_ons"
  in_root_home "PROJECTS=${PROJECTS@Q} IMAGES=IMAGES MANIFESTS=MANIFESTS CREATE_FLAGS=${flags@Q}" \
    node /home/dev/node_modules/coxswain/test/upstream/ecosystem.cjs 2>&1 | tee "${cache:?}/ecosystem.log"
}

# Copies the runner of "make conformance" to an installed package, and the suite and its images to root's home.
install_conformance() { # install_conformance PACKAGE HOME
  local image
  test/support/bundle.sh test/upstream/conformance/main.ts --log-level=error \
    "--outfile=$1/test/upstream/conformance.cjs"
  install -D "$E2E_TEST" "$2/e2e/e2e.test"
  install .cache/clients/kubectl "$2/e2e/"
  mkdir "$2/e2e-images"
  for image in ${IMAGES:-}; do cp -rL "$image" "$2/e2e-images/"; done
}

run_conformance() {
  local flags="--offline ${CREATE_FLAGS:---workers=0 --disable=$idle_add_ons}" name value
  # The guest has no Git repository from which the runner could read the commit.
  local variables=(E2E_TEST=e2e/e2e.test "CREATE_FLAGS=${flags@Q}" "CONFORMANCE_COMMIT=$(git rev-parse --short=12 HEAD)")
  for name in SUITE FOCUS SKIP LABELS FEATURE_GATES; do
    value=${!name:-}
    variables+=("$name=${value@Q}")
  done
  # The specs run their NFS server in a pod.
  in_root_home modprobe nfsd
  in_root_home "${variables[@]}" 'IMAGES=$(find e2e-images -mindepth 1 -maxdepth 1)' \
    node /home/dev/node_modules/coxswain/test/upstream/conformance.cjs 2>&1 | tee "${cache:?}/conformance.log"
}
