#!/bin/bash
# run.sh [JEST-FLAG...]   Runs the tests of this directory, and those of ../clients, beside a Docker Engine: the one that answers, or else one from Debian's
# packages in namespaces of its own, which needs root. Ends with code 77 where there is neither.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
programs=$PWD/.cache/containers; mkdir -p "$programs"
if [ ! -x "$programs/prometheus" ]; then
  (cd "$programs" && apt-get -qq -o APT::Sandbox::User=root download prometheus && dpkg-deb --fsys-tarfile prometheus_*.deb | tar -xO ./usr/bin/prometheus > prometheus.new && chmod 755 prometheus.new && mv prometheus.new prometheus; rm -f prometheus_*.deb) > /dev/null 2>&1 ||
    echo 'containers: the test with Prometheus is skipped: apt has no package of it' >&2
fi
# Beside the engine there is no network to fetch packages from.
node dist/coxswain/start.cjs cluster images > /dev/null
jest=(npx jest --selectProjects containers --runInBand "$@")
# No image can be pulled for testcontainers' own cleaner; the tests stop what they start.
export TESTCONTAINERS_RYUK_DISABLED=true CLIENTS_SERVER=container
socket=${DOCKER_HOST:-unix:///var/run/docker.sock}
if curl -fsS -m 5 --unix-socket "${socket#unix://}" http://docker/_ping > /dev/null 2>&1; then exec "${jest[@]}"; fi
[ "$(id -u)" = 0 ] || { echo 'containers: skipped: no Docker Engine answers, and starting one needs root' >&2; exit 77; }
work=$(mktemp -d /tmp/coxswain-engine.XXXXXX)
trap 'test/support/docker/engine.sh stop "$work"; rm -rf "$work"' EXIT
test/support/docker/engine.sh start "$work" > /dev/null || { echo 'containers: skipped: no Docker Engine starts here' >&2; exit 77; }
test/support/docker/engine.sh in "$work" bash -c 'cd "$0" && exec "$@"' "$PWD" "${jest[@]}"
