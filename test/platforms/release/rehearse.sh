#!/bin/bash
# Usage: rehearse.sh [VERSION]
#
# Follows docs/development/releasing.md in a temporary clone of HEAD, by default for the next patch version. It then
# installs the packages by name, and creates a cluster from the node archive and one from the image.
# Publishing happens in a sandbox without a network, whose registries are on its loopback interface. Requires root.
#
# FAST=1 compresses the node archive less. CREATE_FLAGS replaces --quick. KEEP=1 keeps the files after a failure.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
checkout=$PWD here=$PWD/test/platforms/release tools=$PWD/.cache/registries engine=$PWD/test/support/docker/engine.sh
[ "$(id -u)" = 0 ] || { echo 'rehearse.sh: namespaces and mounts need root' >&2; exit 1; }
version=${1:-$(node -p 'require("./package.json").version.replace(/\d+$/, (patch) => Number(patch) + 1)')}
read -ra flags <<< "${CREATE_FLAGS---quick}"
work=$(mktemp -d /var/tmp/coxswain-release.XXXXXX)
repository=example/coxswain npm_registry=127.0.0.1:4873 image_registry=localhost:5000
source test/platforms/steps.sh

# offline HOME COMMAND...: runs a command in the sandbox, without the caller's settings and credentials.
offline() {
  local home=$work/$1
  mkdir -p "$home"
  "$engine" in "$work/engine" bash -c 'exec env -i --chdir="$0" HOME="$0" DOCKER_HOST="$DOCKER_HOST" \
    PATH="$0/.local/bin:$PATH" XDG_CACHE_HOME="$0/.cache" XDG_STATE_HOME="$0/state" "$@"' "$home" \
    "npm_config_registry=http://$npm_registry" npm_config_update_notifier=false "${@:2}"
}

clone() {
  git clone --quiet --no-tags "$checkout" "$work/clone"
  cd "$work/clone"
  git remote remove origin
  git config user.name rehearsal
  git config user.email rehearsal@example.com
  npm pkg set "repository.url=git+https://github.com/$repository.git"
  git commit --quiet --all --allow-empty --message 'release: name the repository'
}

release() {
  cd "$work/clone"
  make release "VERSION=$version"
  deploy/package/check-tag.sh "$(git describe --exact-match)" $repository
  (cd dist/package && sha256sum --check SHA256SUMS)
}

start_registries() {
  "$engine" start "$work/engine"
  cat > "$work/verdaccio.yaml" << END
{ storage: $work/npm, listen: '$npm_registry', max_body_size: 256mb, web: { enable: false },
  packages: { '**': { access: \$all, publish: \$all } } }
END
  cat > "$work/registry.yaml" << END
{ version: 0.1, storage: { filesystem: { rootdirectory: $work/images } }, http: { addr: '$image_registry' } }
END
  offline servers setsid -f "$tools/node_modules/.bin/verdaccio" --config "$work/verdaccio.yaml" &> "$work/verdaccio.log"
  offline servers setsid -f "$tools/usr/bin/docker-registry" serve "$work/registry.yaml" &> "$work/registry.log"
  offline servers curl -fsS --retry 120 --retry-all-errors --retry-delay 2 "$npm_registry/-/ping" "$image_registry/v2/"
}

push_image() {
  offline owner "$work/clone/deploy/package/push-node-image.sh" "$image_registry/$repository" \
    "$work"/clone/dist/package/coxswain-image-*.tar.gz
  offline owner docker image prune --all --force
}

publish_archives() {
  # This takes the place of "npm login".
  echo "//$npm_registry/:_authToken=rehearsal" > "$work/owner/.npmrc"
  local publish=(env --chdir="$work/clone" node deploy/package/publish-npm.ts dist/package)
  offline owner "${publish[@]}"
  offline owner "${publish[@]}" | grep "^coxswain@$version is already published"
}

install_by_name() { # install_by_name HOME PACKAGE...
  offline "$1" npm install --global --prefix "$work/$1/.local" --no-audit "${@:2}"
  offline "$1" coxswain version | grep -F "$version"
}

# Nodes in namespaces do not boot inside another sandbox, so this cluster gets only a network namespace.
try_node_archive() {
  local home=$work/linux-user
  unshare --net sh -c 'ip link set lo up && exec "$@"' sh \
    env -i HOME="$home" PATH="$home/.local/bin:$PATH" XDG_CACHE_HOME="$home/.cache" XDG_STATE_HOME="$home/state" \
    "$here/try-packages.sh" namespaces "${flags[@]}"
}

# Coxswain would pull this tag from ghcr.io. It uses the image only if it has derived the same name.
pull_image() {
  local tag
  tag=$(offline docker-user curl -fsS "$image_registry/v2/$repository/tags/list" | grep -Po "\"\K$version-\w{12}(?=\")")
  offline docker-user docker pull "$image_registry/$repository:$tag"
  offline docker-user docker tag "$image_registry/$repository:$tag" "ghcr.io/$repository:$tag"
}

finish() {
  [ ! -e "$work/engine" ] || "$engine" stop "$work/engine"
  if [ "$failed" != 0 ] && [ -n "${KEEP:-}" ]; then echo "The files are in $work."; else rm -rf --one-file-system "$work"; fi
  summarize
}

trap finish EXIT; trap 'exit 143' TERM INT
step 'the registries are downloaded' "$here/fetch-registries.sh" "$tools"
step 'a clone names its repository' clone
step "make release VERSION=$version" release
step 'the registries start' start_registries
step 'the image is pushed' push_image
step 'the archives are published, and a second run changes nothing' publish_archives
step 'npm installs coxswain and its nodes by name' \
  install_by_name linux-user "coxswain@$version" "coxswain-node-linux-$(node -p process.arch)@$version"
step 'a cluster starts from the node archive' try_node_archive
step 'npm installs only coxswain' install_by_name docker-user "coxswain@$version"
step 'Docker pulls the image' pull_image
step 'a cluster starts from the image' offline docker-user "$here/try-packages.sh" docker "${flags[@]}"
