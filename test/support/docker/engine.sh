#!/bin/bash
# engine.sh start WORK [DOCKERD-FLAG...]   Starts a Docker Engine from Debian's packages, as root, in namespaces of its own (mount, network, pid, uts, ipc,
#                                          cgroup) that have no external network. Its data is in WORK/docker, its socket WORK/docker.sock. Prints DOCKER_HOST=...
# engine.sh in WORK [CMD...]               Runs CMD, by default a shell, beside the engine: only there do the addresses of its containers and ports exist.
# engine.sh stop WORK                      Ends the engine with all of its containers. Images and volumes stay in WORK/docker.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")"); repository=$here/../../..
. "$repository/deploy/node/cgroups.sh"
usage() { sed -n '2,5s/^# //p' "$0" >&2; exit 2; }
[ $# -ge 2 ] || usage
verb=$1 work=$(readlink -m "$2"); shift 2
fail() { printf 'engine: %s\n' "$1" >&2; exit 1; }
living() { lab_pid "$work" > /dev/null; }
answers() { curl -fsS -m 2 --unix-socket "$work/docker.sock" http://engine/_ping > /dev/null 2>&1; }
inside() { nsenter -t "$(cat "$work/pid")" -m -n -p -u -i -- "$repository/deploy/node/join.sh" "$@"; }
# The repository's cache, unless COXSWAIN_CACHE names another one.
programs() { "$repository/test/support/docker/fetch-docker.sh" "${COXSWAIN_CACHE:-$repository/.cache}"; }

case $verb in
start)
  [ "$(id -u)" = 0 ] || fail 'namespaces and mounts need root'
  [ ${#work} -le 90 ] || fail "$work is too long a path for a socket (90 characters)"
  mkdir -p "$work"; path=$(programs)
  if living && answers; then echo "DOCKER_HOST=unix://$work/docker.sock"; exit 0; fi
  living || "$repository/deploy/node/lab-up.sh" "$work"
  rm -f "$work/docker.sock"
  # A score other than 0 needs CAP_SYS_RESOURCE, which root in a container often lacks. From version 25 on there is no other, and no such flag.
  score=(); if PATH=${path:+$path:}$PATH dockerd --help | grep -e --oom-score-adjust > /dev/null; then score=(--oom-score-adjust=0); fi
  PATH=${path:+$path:}$PATH inside setsid -f dockerd --host "unix://$work/docker.sock" --data-root "$work/docker" --exec-root /run/docker \
    --pidfile /run/docker.pid ${score[@]+"${score[@]}"} "$@" < /dev/null >> "$work/dockerd.log" 2>&1
  for _ in $(seq 1 600); do
    if answers; then echo "DOCKER_HOST=unix://$work/docker.sock"; exit 0; fi
    sleep 0.05
  done
  tail -20 "$work/dockerd.log" >&2; fail "dockerd does not answer; its log is $work/dockerd.log" ;;
in)
  living || fail "no engine runs in $work; start one: engine.sh start $work"
  path=$(programs); export DOCKER_HOST=unix://$work/docker.sock PATH=${path:+$path:}$PATH
  inside "${@:-bash}" ;;
stop)
  if living; then
    pid=$(cat "$work/pid"); kill -KILL "$pid"
    for _ in $(seq 1 500); do [ -e "/proc/$pid" ] || break; sleep 0.02; done
    sweep_cgroups "$(cat "$work/cgroup")"
  fi
  rm -f "$work/pid" "$work/docker.sock" ;;
*) usage ;;
esac
