#!/bin/bash
# Usage: upgrade-from.sh RELEASE [TYPE...]
#
# RELEASE is a commit, or a checkout that has been built. It creates a cluster of each TYPE: default, quick or docker.
# While that runs, this checkout's build replaces the package, as npm does. The cluster must keep its objects, volumes,
# images and CNI plugins through a start, an upgrade, a new worker, a restart and the changes to Kubernetes 1.37 and
# 1.38. RELEASE must then restore its snapshot whole, or reject it.
#
# The type docker needs root.
#
# Since 2.3.0, RELEASE also builds an image, except with docker. This checkout builds on that image before and after the
# upgrade. Both download their builder from Debian. Since 2.4.0, RELEASE also takes a checkpoint and, except with
# docker, creates a fork.
set -euo pipefail
release=${1:?usage: upgrade-from.sh RELEASE [TYPE...]}
[ ! -d "$release" ] || release=$(readlink -f "$release")
self=$(readlink -f "$0")
cd "$(dirname "$self")/../.."
export COXSWAIN_OFFLINE=1

cx() { node "$home/package/dist/coxswain/start.cjs" "$@"; }
fail() { echo "error: $1" >&2; exit 1; }

install_package() {
  mkdir "$home/new"
  cp -a "$1"/{dist,deploy,package.json} "$home/new"
  rm -rf "$home/package"
  mv "$home/new" "$home/package"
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

# load_image NAME: loads a copy of the built-in busybox under this name.
load_image() {
  node dist/coxswain/start.cjs internal export-images docker .coxswain/cache/layout busybox:latest > "$home/image.tar"
  mkdir -p "$home/image"
  tar -C "$home/image" -xf "$home/image.tar"
  sed -i "s|docker.io/library/busybox:latest|$1|" "$home/image/manifest.json"
  tar -C "$home/image" -cf "$home/image.tar" .
  cx load "$home/image.tar"
}

is_before_2_3() { grep -Eq '"version": "(1\.|2\.[0-2]\.)' "$release/package.json"; }

# The sandbox of the Docker Engine has no network from which to download a builder.
can_build() { ! is_before_2_3 && [ "$type" != docker ]; }

# build_image TAG BASE: builds the image built:TAG, which adds its tag to the file /builds of BASE.
build_image() {
  can_build || return 0
  mkdir -p "$home/context"
  echo "$1" > "$home/context/tag"
  printf 'FROM %s\nCOPY tag /\nRUN cat /tag >> /builds\n' "$2" > "$home/context/Dockerfile"
  cx image build --tag "built:$1" "$home/context"
}

# check_built_images NODE TAG...: each image must have its own tag and the earlier ones in /builds.
check_built_images() {
  can_build || return 0
  local tag expected=''
  for tag in "${@:2}"; do
    expected+="$tag "
    cx kubectl run "built-$tag" --image="built:$tag" --image-pull-policy=Never \
      --overrides="{\"spec\":{\"nodeName\":\"$1\"}}" --rm -i --restart=Never -- \
      sh -c 'tr "\n" " " < /builds | grep -x "$0"' "$expected" || fail "built:$tag is missing or wrong on $1"
  done
}

# A Docker cluster of 2.0.0 has a container for each node. It cannot be saved, and a new node pulls the loaded images
# from the control plane.
has_container_per_node() { [ "$type" = docker ] && grep -q '"version": "2\.0\.0"' "$release/package.json"; }

# The nodes of such a cluster keep the programs of their release, which lack 1.38.
check_rejects_newer_version() {
  local output
  if output=$(cx upgrade --kubernetes-version=1.38 2>&1); then fail 'the change to 1.38 was accepted'; fi
  [[ $output = *'Kubernetes 1.38: not supported by this cluster'* ]] || fail "unexpected error: $output"
  output=$(cx start 2>&1)
  [[ $output != *unfinished* ]] || fail 'the rejected change was recorded'
  check_version 1.37 'after the rejected change'
}

# check_images NODE
check_images() {
  local policy=Never
  if has_container_per_node; then policy=IfNotPresent; fi
  for name in before:1 after:1; do
    cx kubectl run "${name%:*}" --image=$name --image-pull-policy=$policy \
      --overrides="{\"spec\":{\"nodeName\":\"$1\"}}" --rm -i --restart=Never -- true
  done
}

check_version() {
  [[ $(cx kubectl get node m-k8s -o 'jsonpath={..kubeletVersion}') = v$1.* ]] || fail "the version is not $1 $2"
}

check_snapshot_in_release() {
  cx delete
  install_package "$release"
  if cx create --from "$home/saved.tar" 2> "$home/errors"; then
    check_data 'after the earlier release has restored it'
    check_images w1-k8s
    check_built_images w1-k8s released installed upgraded restarted
    cx delete
  else
    grep -q 'saved by a newer release' "$home/errors" || fail "the earlier release says: $(< "$home/errors")"
  fi
}

has_checkpoints() { ! grep -Eq '"version": "(1\.|2\.[0-3]\.)' "$release/package.json"; }

# The nodes still run the release that has taken the checkpoint.
check_rollback() {
  cx kubectl create configmap after-checkpoint
  cx rollback
  [[ $(cx kubectl get configmaps) != *after-checkpoint* ]] || fail 'the rollback has kept a ConfigMap'
}

has_fork() { has_checkpoints && can_build; }

# In 2.4.0, a fork used the build engine of its source.
check_fork() {
  (
    export COXSWAIN_CLUSTER=copy
    build_image forked built:released
    check_built_images m-k8s released forked
    if [ "$type" = default ]; then cx upgrade; fi
    check_data 'in the fork'
    cx delete
  )
  cx kubectl config use-context coxswain-default
  local images
  images=$(cx image list)
  [[ $images = *released* ]] || fail 'the source has lost its image'
  [[ $images != *forked* ]] || fail 'the source has the image of its fork'
}

containers() { cx kubectl -n sample get pods -o 'jsonpath={..containerID}'; }
plugins() { cx shell "$1" -- ls /opt/cni/bin; }

check_cluster() {
  local type=$1 flags=(--workers=0) before had
  [ "$type" != quick ] || flags+=(--quick)
  [ "$type" != docker ] || flags+=(--driver=docker)
  # Since 2.3.0, the default is a later version.
  is_before_2_3 || flags+=(--kubernetes-version=1.36)
  install_package "$release"
  cx create "${flags[@]}"
  cx kubectl apply -f test/repository/releases/stores/29933703/sample.yaml
  cx kubectl -n sample rollout status deployment web --timeout=3m
  cx kubectl -n sample exec deploy/web -- sh -c 'echo kept > /data/note.txt'
  before=$(containers) had=$(plugins m-k8s)
  load_image before:1
  build_image released busybox
  if has_checkpoints; then cx checkpoint; fi
  if has_fork; then cx fork default copy; fi

  install_package .
  if has_fork; then check_fork; fi
  if has_checkpoints; then check_rollback; fi
  load_image after:1
  build_image installed built:released
  cx start
  check_data 'after the start'
  check_version 1.36 'after the start'
  # A restart is the upgrade of a quick cluster, and a Docker cluster of 2.0.0 has none.
  if [ "$type" = default ]; then
    cx upgrade
    check_data 'after the upgrade'
    check_version 1.36 'after the upgrade'
  fi
  # The nodes of a Docker cluster of 2.0.0 restart once, to get the settings that were added since.
  [ "$type" = docker ] || [ "$(containers)" = "$before" ] || fail 'the containers have restarted'
  build_image upgraded built:installed
  check_built_images m-k8s released installed upgraded
  cx upgrade --kubernetes-version=1.37
  check_version 1.37 'after the change'
  cx start --workers=1
  check_images w1-k8s
  cx stop
  cx start
  check_data 'after a restart'
  build_image restarted built:upgraded
  for node in m-k8s w1-k8s; do
    check_built_images $node released installed upgraded restarted
    if grep -vxF "$(plugins $node)" <<< "$had"; then fail "$node lacks these CNI plugins"; fi
  done
  if has_container_per_node; then
    check_rejects_newer_version
    cx delete
  else
    # Releases up to 2.2.0 would reject a snapshot of 1.38 for its version alone.
    cx save "$home/saved.tar"
    cx upgrade --kubernetes-version=1.38
    check_version 1.38 'after the second change'
    check_data 'in 1.38'
    check_snapshot_in_release
  fi
  echo "ok: $type cluster"
}

if [ -n "${home:-}" ] && [ "${2:-}" = --in-engine ]; then check_cluster "$3"; exit; fi

if [ ! -d "$release" ]; then
  mkdir -p ".cache/releases/$release"
  [ -e ".cache/releases/$release/package.json" ] || git archive "$release" | tar -xC ".cache/releases/$release"
  release=$PWD/.cache/releases/$release
  make -C "$release" --no-print-directory dist/coxswain.cjs
fi
home=$(mktemp -d /var/tmp/upgrade-XXXXXX)
export home XDG_STATE_HOME=$home XDG_CACHE_HOME=$home/cache KUBECONFIG=$home/kubeconfig
clean_up() {
  if [ -e "$home/engine" ]; then
    test/support/docker/engine.sh stop "$home/engine"
  elif [ -e "$home/package" ]; then
    cx delete --all > /dev/null
  fi
  rm -rf "$home"
}
trap clean_up EXIT

# The engine's sandbox has no network, so both builds download their packages first.
XDG_CACHE_HOME=$PWD/.cache/upgrade node dist/coxswain/start.cjs internal build-images
XDG_CACHE_HOME=$release/.cache/upgrade node "$release/dist/coxswain/start.cjs" cluster images --state-dir="$release/.coxswain"
types=("${@:2}")
[ $# -gt 1 ] || types=(default quick)
for type in "${types[@]}"; do
  rm -rf "$home/cache"
  cp -a --reflink=auto "$release/.cache/upgrade" "$home/cache"
  mkdir -p "$home/cache/coxswain/downloads"
  find .coxswain/cache/debs -name '*.deb' -exec sha256sum {} + |
    while read -r sum file; do cp "$file" "$home/cache/coxswain/downloads/$sum"; done
  if [ "$type" != docker ]; then check_cluster "$type"; continue; fi
  test/support/docker/engine.sh start "$home/engine"
  test/support/docker/engine.sh in "$home/engine" "$self" "$release" --in-engine "$type"
  test/support/docker/engine.sh stop "$home/engine"
  rm -rf "$home/engine"
done
