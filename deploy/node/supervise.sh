#!/bin/bash
# supervise.sh LOG CONDITION-FILE CMD...   A minimal service manager: starts CMD when CONDITION-FILE exists ("-": immediately), writes its output to
# LOG, and restarts it half a second after it exits. SIGTERM stops both. The service has its own cgroup, named after its log, so that its many
# short-lived processes together have the same weight as the pods in /kubepods, like under systemd. /run/services/NAME tells systemctl how it fares.
log=$1 condition=$2 name=${1##*/}; name=${name%.log}; state=/run/services/$name; mkdir -p "$state"; rm -f "$state/stopped"
printf '%q ' "$0" "$@" > "$state/command"; shift 2
. "${0%/*}/cgroups.sh"
started=; started_at $$; echo "$$ $EPOCHSECONDS $started" > "$state/supervisor"
group=system.slice/$name.service; make_cgroup "$group"; join_cgroup "$group"
exec </dev/null >>"$log" 2>&1
child=; trap 'trap - TERM; [ -n "$child" ] && kill -TERM $child && wait $child; rm -f "$state/pid" "$state/supervisor"; echo "0 $EPOCHSECONDS" > "$state/ended"; exit 0' TERM
# Waits in this shell: starting "sleep" ten times a second on three machines took 3 s of processor time from each bring-up.
exec {silence}<> <(:)
pause() { read -r -t "$1" -u "$silence" || true; }
# One whose supervisor was killed may run on.
if read -r former _ since && started_at "$former" && [ "$started" = "$since" ]; then kill -TERM "$former"; while [ -d "/proc/$former" ]; do pause 0.1; done; fi 2> /dev/null < "$state/pid"
[ "$condition" = - ] || until [ -e "$condition" ]; do pause 0.05; done
while :; do
  "$@" {silence}<&- & child=$!
  started_at $child; echo "$child $EPOCHSECONDS $started" > "$state/pid"
  wait $child; code=$?
  rm -f "$state/pid"; echo "$code $EPOCHSECONDS" > "$state/ended"
  echo "supervise: ended with code $code: $1"
  pause 0.5
done
