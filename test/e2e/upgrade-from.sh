#!/bin/bash
# Usage: upgrade-from.sh RELEASE [TYPE...]
#
# RELEASE is a commit, or a checkout that has been built. It creates a cluster of each TYPE: default, quick, docker or
# docker-stopped. The last two need root. This checkout's build then replaces the package, as npm does. Commands must
# ask for "coxswain upgrade", and after it the cluster must have its objects, volumes, images and CNI plugins.
#
# A default or quick cluster also has a fork, which RELEASE has stopped. A start must upgrade it and add a worker. Since
# 2.3.0, RELEASE builds an image in them, for which it downloads its builder from Debian. Since 2.4.0, it takes a
# checkpoint.
#
# UPGRADE_CACHE is the directory for the nodes of both builds. The default is .cache/upgrade.
set -euo pipefail
release=${1:?usage: upgrade-from.sh RELEASE [TYPE...]}
[ ! -d "$release" ] || release=$(readlink -f "$release")
self=$(readlink -f "$0")
cd "$(dirname "$self")/../.."
export COXSWAIN_OFFLINE=1
builds=${UPGRADE_CACHE:-$PWD/.cache/upgrade}

cx() { node "$home/package/dist/coxswain/start.cjs" "$@"; }
fail() { echo "error: $1" >&2; exit 1; }

install_package() {
  mkdir "$home/new"
  cp -a "$1"/{dist,deploy,package.json} "$home/new"
  rm -rf "$home/package"
  mv "$home/new" "$home/package"
}

# is_since VERSION: compares it with that of RELEASE.
is_since() { printf '%s\n' "$1" "$version" | sort --version-sort --check=quiet; }

select_cluster() {
  export COXSWAIN_CLUSTER=$1
  cx kubectl config use-context "coxswain-$1"
}

check_data() {
  cx kubectl -n sample rollout status deployment web --timeout=3m
  # The pod's status can be from before the restart, and its Service is programmed a little later.
  for _ in $(seq 60); do
    if [ "$(cx kubectl -n sample exec deploy/web -- timeout 5 wget -qO- http://web/note.txt)" = kept ]; then return; fi
    sleep 2
  done
  fail "the volume's file is not served $1"
}

# load_image NAME: loads a copy of the built-in nginx under this name. A copy of busybox would have the ID of an image
# that the kubelet has pulled, which a pod may then use only under the pulled name.
load_image() {
  node dist/coxswain/start.cjs internal export-images docker "$builds/checkout/state/cache/layout" nginx:latest \
    > "$home/image.tar"
  mkdir -p "$home/image"
  tar -C "$home/image" -xf "$home/image.tar"
  sed -i "s|docker.io/library/nginx:latest|$1|" "$home/image/manifest.json"
  tar -C "$home/image" -cf "$home/image.tar" .
  cx load "$home/image.tar"
}

is_docker() { [[ $type = docker* ]]; }

# The sandbox of the Docker Engine has no network from which to download a builder. An ordinary user may lack the
# subordinate IDs that a build needs.
can_build() { is_since 2.3.0 && ! is_docker && { [ "$EUID" = 0 ] || grep -qs "^$(id -un):" /etc/subuid; }; }

# build_image TAG BASE: builds the image built:TAG, which adds its tag to the file /builds of BASE.
build_image() {
  can_build || return 0
  mkdir -p "$home/context"
  echo "$1" > "$home/context/tag"
  printf 'FROM %s\nCOPY tag /\nRUN cat /tag >> /builds\n' "$2" > "$home/context/Dockerfile"
  cx image build --tag "built:$1" "$home/context"
}

# run_on NODE IMAGE COMMAND...
run_on() {
  cx kubectl run "${2/:/-}" --image="$2" --image-pull-policy=Never --overrides="{\"spec\":{\"nodeName\":\"$1\"}}" \
    --rm -i --restart=Never -- "${@:3}" || fail "$2 is missing or wrong on $1"
}

# check_images NODE TAG: the loaded image must run, and so must built:TAG, on top of the image that RELEASE has built.
check_images() {
  run_on "$1" before:1 nginx -v
  can_build || return 0
  build_image "$2" built:released
  run_on "$1" built:released grep -x released /builds
  # shellcheck disable=SC2016 # the pod's shell expands it
  run_on "$1" "built:$2" sh -c 'tr "\n" " " < /builds | grep -x "released $0 "' "$2"
}

check_version() {
  [[ $(cx kubectl get node m-k8s -o 'jsonpath={..kubeletVersion}') = v$1.* ]] || fail "the version is not $1 $2"
}

check_components() {
  [ "$type" != quick ] || return 0
  local images
  images=$(cx kubectl -n kube-system get pods -l component=kube-apiserver -o 'jsonpath={..spec.containers[*].image}')
  images+=" $(cx kubectl -n kube-system get daemonsets,deployments -o 'jsonpath={..containers[*].image}')"
  if tr ' ' '\n' <<< "$images" | grep -v -- "-$(< dist/.release)$"; then fail 'these images are of another build'; fi
}

containers() { cx kubectl -n sample get pods -o 'jsonpath={..containerID}'; }
plugins() { cx shell "$1" -- ls /opt/cni/bin; }

# check_upgraded NODE TAG
check_upgraded() {
  check_data 'after the upgrade'
  check_version 1.36 'after the upgrade'
  check_components
  check_images "$@"
  if grep -vxF "$(plugins "$1")" <<< "$former_plugins"; then fail "$1 lacks these CNI plugins"; fi
}

create_with_release() {
  local flags=(--workers=0)
  [ "$type" != quick ] || flags+=(--quick)
  ! is_docker || flags+=(--driver=docker)
  ! is_since 2.3.0 || flags+=(--kubernetes-version=1.36)
  install_package "$release"
  cx create "${flags[@]}"
  cx kubectl apply -f test/repository/releases/stores/29933703/sample.yaml
  cx kubectl -n sample rollout status deployment web --timeout=3m
  cx kubectl -n sample exec deploy/web -- sh -c 'echo kept > /data/note.txt'
  former_plugins=$(plugins m-k8s)
  load_image before:1
  build_image released busybox
  if is_since 2.4.0; then cx checkpoint; fi
  [ "$type" != docker-stopped ] || cx stop
  ! is_docker || return 0
  cx fork default copy
  cx stop copy
}

check_asks_for_upgrade() {
  local output
  [[ $(cx list) =~ default\ +Running ]] || fail 'the running cluster is not listed'
  if output=$(cx "$@" 2>&1); then fail "\"$*\" has used the nodes of another release"; fi
  [[ $output = *'run "coxswain upgrade'* ]] || fail "\"$*\" says: $output"
}

upgrade_running_cluster() {
  local output
  check_asks_for_upgrade start --workers=1
  check_asks_for_upgrade shell m-k8s -- true
  output=$(cx upgrade 2>&1 | tee -a /dev/stderr)
  [[ $output = *'ok pods stopped'* ]] || fail 'the upgrade has not stopped the pods'
  [[ $output != *'Warning: '*@(gracefully|may be lost|extra links)* ]] || fail 'the upgrade has warned'
}

check_rollback() {
  is_since 2.4.0 || return 0
  cx kubectl create configmap after-checkpoint
  cx rollback
  [[ $(cx kubectl get configmaps) != *after-checkpoint* ]] || fail 'the rollback has kept a ConfigMap'
  check_data 'after the rollback'
  check_components
}

check_version_change() {
  local before
  before=$(containers)
  cx upgrade --kubernetes-version=1.37
  check_version 1.37 'after the change'
  [ "$(containers)" = "$before" ] || fail 'the change of the version has restarted the containers'
}

check_stopped_fork() {
  select_cluster copy
  [[ $(cx list) =~ copy\ +Stopped ]] || fail 'the stopped cluster is not listed'
  cx start --workers=1
  check_upgraded w1-k8s forked
  # In 2.4.0, a fork used the build engine of its source.
  [[ $(cx image list) != *upgraded* ]] || fail 'the fork has the image of its source'
  cx delete copy
}

check_cluster() {
  local type=$1 former_plugins
  create_with_release
  install_package .
  select_cluster default
  if [ "$type" = docker-stopped ]; then cx start; else upgrade_running_cluster; fi
  check_upgraded m-k8s upgraded
  check_rollback
  check_version_change
  cx delete default
  is_docker || check_stopped_fork
  unset COXSWAIN_CLUSTER
  [ -z "$(ls -A "$home/coxswain/clusters")" ] || fail "files are left: $(find "$home/coxswain/clusters" | head)"
  echo "ok: $type cluster of $version"
}

if [ ! -d "$release" ]; then
  mkdir -p ".cache/releases/$release"
  [ -e ".cache/releases/$release/package.json" ] || git archive "$release" | tar -xC ".cache/releases/$release"
  release=$PWD/.cache/releases/$release
  make -C "$release" --no-print-directory dist/coxswain.cjs
fi
version=$(node -p 'require(process.argv[1]).version' "$release/package.json")
if [ "${2:-}" = --in-engine ]; then check_cluster "$3"; exit; fi

home=$(mktemp -d /var/tmp/upgrade-XXXXXX)
export home XDG_STATE_HOME=$home XDG_CACHE_HOME=$home/cache XDG_DATA_HOME=$home/data KUBECONFIG=$home/kubeconfig
clean_up() {
  if [ -e "$home/engine" ]; then
    test/support/docker/engine.sh stop "$home/engine"
  elif [ -e "$home/package" ]; then
    COXSWAIN_CLUSTER='' cx delete --all > /dev/null
  fi
  rm -rf "$home"
}
trap clean_up EXIT

# The engine's sandbox has no network, so both builds download their packages first.
XDG_CACHE_HOME=$builds/checkout node dist/coxswain/start.cjs internal build-images --state-dir="$builds/checkout/state"
build_images=(cluster images)
[ ! -d "$release/cmd/internal" ] || build_images=(internal build-images)
XDG_CACHE_HOME=$builds/$version node "$release/dist/coxswain/start.cjs" "${build_images[@]}" \
  --state-dir="$builds/$version/state"

types=("${@:2}")
[ $# -gt 1 ] || types=(default quick)
for type in "${types[@]}"; do
  rm -rf "$home/cache"
  mkdir "$home/cache"
  cp -a --reflink=auto "$builds/$version/coxswain" "$home/cache"
  mkdir -p "$home/cache/coxswain/downloads"
  find "$builds/checkout/state/cache/debs" -name '*.deb' -exec sha256sum {} + |
    while read -r sum file; do cp "$file" "$home/cache/coxswain/downloads/$sum"; done
  # An upgrade builds the nodes, unless the user's cache has them. This covers the second case, which is faster.
  if [ "$type" = quick ]; then
    mkdir -p "$home/cache/coxswain/releases"
    cp -a --reflink=auto "$builds/checkout/coxswain/images" \
      "$home/cache/coxswain/releases/$(sed -n '2s|^//release=||p' dist/coxswain.cjs)"
  fi
  if ! is_docker; then check_cluster "$type"; continue; fi
  test/support/docker/engine.sh start "$home/engine"
  test/support/docker/engine.sh in "$home/engine" "$self" "$release" --in-engine "$type"
  test/support/docker/engine.sh stop "$home/engine"
  rm -rf "$home/engine"
done
