# shellcheck shell=bash disable=SC2034 # the tasks use these variables
# Precedes each script of tasks/, which runs on the control plane node. A task repairs what it breaks, and leaves its
# other changes for the later tasks to meet.
set -euxo pipefail
cd "$(mktemp -d)"
manifests=/etc/kubernetes/manifests
pki=/etc/kubernetes/pki
worker=$(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' -o 'jsonpath={.items[0].metadata.name}')

# eventually COMMAND...: only the last attempt is traced.
eventually() {
  local deadline=$((SECONDS + 300))
  while ((SECONDS < deadline)); do
    if "$@"; then return; fi
    sleep 2
  done &> /dev/null
  "$@"
}

# prints PATTERN COMMAND...: whether the output matches, even if the command fails.
prints() { [[ $(set +x && "${@:2}" 2>&1) =~ $1 ]]; }

fails() { ! "$@"; }

node_field() { kubectl get node "$HOSTNAME" -o "jsonpath={$1}"; }
kubelet_config() { kubectl get --raw "/api/v1/nodes/$HOSTNAME/proxy/configz"; }
etcd_client() { etcdctl --cacert=$pki/etcd/ca.crt --cert=$pki/etcd/server.crt --key=$pki/etcd/server.key "$@"; }
container_ids() { crictl ps -q --name "^${1:-}" | sort; }

# create_pod NAME [SPEC-FIELDS]: a web server on the control plane node. The fields are in YAML's flow style.
create_pod() {
  kubectl apply -f - << END
apiVersion: v1
kind: Pod
metadata: {name: $1, labels: {run: $1}}
spec: {
  containers: [{name: web, image: nginx, imagePullPolicy: IfNotPresent}], terminationGracePeriodSeconds: 1,
  nodeSelector: {kubernetes.io/hostname: $HOSTNAME}, tolerations: [{operator: Exists}], ${2:-} }
END
}

wait_for_pod() { kubectl wait --for=condition=Ready "pod/$1" --timeout=300s; }

# add_flags COMPONENT FLAG...: edits the copy of a manifest in the working directory.
add_flags() {
  local flag
  [ -e "$1.yaml" ] || cp "$manifests/$1.yaml" .
  for flag in "${@:2}"; do sed -i -E "s|^( +- )$1\$|&\n\1$flag|" "$1.yaml"; done
}

# add_mount COMPONENT NAME DIRECTORY: likewise.
add_mount() {
  sed -i -E -e "/^ +volumeMounts:/{n; s|^( +- )|\1{name: $2, mountPath: $3}\n&|}" \
    -e "/^ +volumes:/{n; s|^( +- )|\1{name: $2, hostPath: {path: $3, type: DirectoryOrCreate}}\n&|}" "$1.yaml"
}

is_replaced() {
  local ids
  ids=$(container_ids "$1")
  [ -n "$ids" ] && ! grep -F "$2" <<< "$ids"
}

# install_manifest COMPONENT [FILE]: waits until its new container runs.
install_manifest() {
  local former_ids
  former_ids=$(container_ids "$1")
  cp "${2:-$1.yaml}" "$manifests/$1.yaml"
  eventually is_replaced "$1" "${former_ids:-none}"
  eventually kubectl get --raw /readyz
}

# Fails if containerd loses or replaces a container.
restart_containerd() {
  local ids
  ids=$(container_ids)
  systemctl restart containerd
  [ "$(container_ids)" = "$ids" ]
}
