#!/bin/bash
# engine.sh start WORK [DOCKERD-FLAG...]   Starts Debian's Docker Engine in an offline sandbox, and prints DOCKER_HOST.
#                                          Requires root. Data is in WORK/docker, and the socket is WORK/docker.sock.
# engine.sh in WORK [COMMAND...]           Runs a command, by default a shell, where containers and ports are reachable.
# engine.sh stop WORK                      Stops the engine and its containers. Images and volumes remain.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")"); repository=$here/../../..
usage() { sed -n '2,5s/^# //p' "$0" >&2; exit 2; }
[ $# -ge 2 ] || usage
verb=$1 work=$(readlink -m "$2"); shift 2
fail() { printf 'engine: %s\n' "$1" >&2; exit 1; }
sandbox() { (cd "$repository" && node test/support/sandbox.ts "$1" "$work/sandbox"); }
is_running() { grep -qF "/$(cat "$work/sandbox/cgroup")" "/proc/$(cat "$work/sandbox/pid")/cgroup"; } 2> /dev/null
is_ready() { node "$here/ping.mjs" "$work/docker.sock" "$@"; }
inside() { nsenter -t "$(cat "$work/sandbox/pid")" -m -n -p -u -i -- "$repository/deploy/node/join.sh" "$@"; }
# COXSWAIN_CACHE overrides the repository's cache directory.
programs() { "$repository/test/support/docker/fetch-docker.sh" "${COXSWAIN_CACHE:-$repository/.cache}"; }

case $verb in
start)
  [ "$(id -u)" = 0 ] || fail 'namespaces and mounts need root'
  [ ${#work} -le 90 ] || fail "$work is too long for a socket path (at most 90 characters)"
  mkdir -p "$work"; path=$(programs)
  if is_running && is_ready; then echo "DOCKER_HOST=unix://$work/docker.sock"; exit 0; fi
  is_running || sandbox start
  rm -f "$work/docker.sock"
  export PATH=${path:+$path:}$PATH
  # Docker before version 25 lowers its OOM score by default. That needs CAP_SYS_RESOURCE, which containers often lack.
  if dockerd --help | grep -e --oom-score-adjust > /dev/null; then set -- --oom-score-adjust=0 "$@"; fi
  inside setsid -f dockerd --host "unix://$work/docker.sock" --data-root "$work/docker" --exec-root /run/docker \
    --pidfile /run/docker.pid "$@" < /dev/null >> "$work/dockerd.log" 2>&1
  if is_ready 60; then echo "DOCKER_HOST=unix://$work/docker.sock"; exit 0; fi
  tail -20 "$work/dockerd.log" >&2; fail "dockerd is not responding; its log is $work/dockerd.log" ;;
in)
  is_running || fail "no engine is running in $work; run \"engine.sh start $work\""
  path=$(programs); export DOCKER_HOST=unix://$work/docker.sock PATH=${path:+$path:}$PATH
  inside "${@:-bash}" ;;
stop)
  sandbox stop
  rm -f "$work/sandbox/pid" "$work/docker.sock" ;;
*) usage ;;
esac
