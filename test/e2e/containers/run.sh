#!/bin/bash
# Usage: run.sh [--smoke] [JEST-FLAG...]
#
# Runs the tests in this directory and in test/integration/clients against a Docker Engine: the running one, or else
# Debian's in a sandbox, which needs root. Exits with 77 if neither is available. --smoke runs only first-pod.test.ts.
#
# With ENGINE=newest, the sandbox has the Docker and containerd of Debian's testing suite, and uses containerd's image
# store, as new installations of Docker 29 and Docker Desktop do.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
[[ ${ENGINE:-} =~ ^(newest)?$ ]] || { echo "containers: unknown ENGINE $ENGINE; use newest, or omit it" >&2; exit 2; }
skip() { echo "$1" >&2; exit 77; }
is_smoke=false
if [ "${1:-}" = --smoke ]; then
  is_smoke=true
  set -- "${@:2}" --runTestsByPath test/e2e/containers/first-pod.test.ts
else
  # Without these downloads, only the tests that need them fail.
  test/e2e/containers/fetch-prometheus.sh .cache/containers/prometheus || true
  npm install --prefix .cache/containers/vitest --no-audit --no-fund --loglevel=error vitest@3 > /dev/null || true
  test/e2e/containers/fetch-oldest-peers.sh .cache/containers/oldest-peers || true
  test/support/fetch-libraries.sh test/e2e/containers/recipes .cache/containers/recipes || true
  node -e "require('./test/support/buildkit.ts').fetchBuildKit()" || true
  # A failure here ends the stage, because the tests of test/integration/clients would skip each missing client.
  node -e "require('./test/integration/clients/fetch-clients.cjs')()"
  # Tests have a temporary HOME, so Go needs the paths of its caches.
  if command -v go > /dev/null; then GOMODCACHE=$(go env GOMODCACHE) GOCACHE=$(go env GOCACHE); export GOMODCACHE GOCACHE; fi
  # local-image.ts reads a package of this build.
  node dist/coxswain/start.cjs internal build-images > /dev/null
fi
jest=(node node_modules/jest/bin/jest.js --selectProjects containers --runInBand "$@")
# The images of Ryuk and of Java's checks cannot be pulled, so the tests stop their own containers.
export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true CLIENTS_SERVER=container
socket=${DOCKER_HOST:-unix:///var/run/docker.sock}
if [ -z "${ENGINE:-}" ] && node test/support/docker/ping.mjs "${socket#unix://}"; then
  exec "${jest[@]}"
fi
[ "$(id -u)" = 0 ] || skip 'no Docker Engine is running, and starting one needs root'
# The sandbox has no network, so the images are built first.
node dist/coxswain/start.cjs internal build-images > /dev/null
engine_flags=()
if [ "${ENGINE:-}" = newest ]; then
  programs=$PWD/.cache/containers/newest-docker engine_flags=(--feature=containerd-snapshotter=true)
  test/support/fetch-debian.sh "$programs" testing "$(dpkg --print-architecture)" docker.io docker-cli containerd
  "$programs/usr/sbin/dockerd" --version
else
  # Before version 23, --privileged fails on a host that lacks a capability. The nodes' version is later than Debian 12's.
  programs=$PWD/.cache/containers/docker
  node test/support/docker/fetch-node-docker.ts "$programs"
  # "make test" uses only pinned programs, and installs nothing.
  if $is_smoke; then
    for program in usr/sbin/dockerd helpers/{containerd,runc}; do
      # Any other failure of these programs fails the stage.
      missing=$(ldd "$programs/$program" 2>&1 | grep -m1 'not found' | xargs || true)
      [ -z "$missing" ] || skip "no Docker Engine is running, and Debian's ${program##*/} needs a library: $missing"
    done
    export PATH=$programs/helpers:$PATH
  fi
fi
if "$programs/usr/sbin/dockerd" --version &> /dev/null; then export PATH=$programs/usr/sbin:$programs/usr/bin:$PATH; fi
work=$(mktemp -d /tmp/coxswain-engine.XXXXXX)
trap 'test/support/docker/engine.sh stop "$work"; rm -rf "$work"' EXIT
test/support/docker/engine.sh start "$work" "${engine_flags[@]}" > /dev/null
test/support/docker/engine.sh in "$work" bash -c 'cd "$0" && exec "$@"' "$PWD" "${jest[@]}"
