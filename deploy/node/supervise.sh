#!/bin/bash
# Usage: supervise.sh LOG CONDITION-FILE COMMAND...
#
# A minimal service manager. Starts COMMAND once CONDITION-FILE exists ("-" means at once), appends its output to LOG,
# which it rotates, and restarts it half a second after it exits. SIGTERM stops both. The service is named after its
# log, and tools/systemctl reads its state from /run/services/NAME.
#
# This is shell because a node runs one supervisor per service, and a Node.js process would use ten times the memory.
log=$1 condition=$2
name=${log##*/}
name=${name%.log}
state=/run/services/$name
mkdir -p "$state"
rm -f "$state/stopped"
printf '%q ' "$0" "$@" > "$state/command"
shift 2

# Sets $started to the start time of a process, which tells it from a later process with the same PID.
read_start_time() {
  local line fields
  started=
  read -r line 2> /dev/null < "/proc/$1/stat" || return
  read -r -a fields <<< "${line##*) }"
  started=${fields[19]}
}
read_start_time $$
echo "$$ $EPOCHSECONDS $started" > "$state/supervisor"

# As under systemd, the service has its own cgroup, so that all its processes together weigh as much as /kubepods.
. "${0%/*}/cgroups.sh"
make_cgroup "system.slice/$name.service"
join_cgroup "system.slice/$name.service"
exec < /dev/null >> "$log" 2>&1

. "${0%/*}/rotate-log.sh"
keep_log_rotated "$log" &
rotation=$!

# On a rootless node, containers inherit the runtime's session keyring, as tools/crun-rootless explains. It must not be
# the user's, so the service gets its own, as under systemd.
in_own_keyring=()
unset COXSWAIN_OWN_KEYRING
read -r _ _ mapped_ids < /proc/self/uid_map
if [ "$mapped_ids" != 4294967295 ] && keyctl session - true &> /dev/null; then
  in_own_keyring=(keyctl session -)
  export COXSWAIN_OWN_KEYRING=1
fi

child=
stop() {
  trap - TERM
  kill $rotation
  [ -n "$child" ] && kill -TERM "$child" && wait "$child"
  rm -f "$state/pid" "$state/supervisor"
  echo "0 $EPOCHSECONDS" > "$state/ended"
  exit 0
}
trap stop TERM

# A read from an idle pipe sleeps without starting a process. Polling with "sleep" cost 3 s of CPU time per cluster.
exec {idle}<> <(:)
pause() { read -r -t "$1" -u "$idle" || true; }

# The service may still be running if its previous supervisor was killed.
if read -r previous _ since && read_start_time "$previous" && [ "$started" = "$since" ]; then
  kill -TERM "$previous"
  while [ -d "/proc/$previous" ]; do pause 0.1; done
fi 2> /dev/null < "$state/pid"

[ "$condition" = - ] || until [ -e "$condition" ]; do pause 0.05; done
while :; do
  "${in_own_keyring[@]}" "$@" {idle}<&- &
  child=$!
  read_start_time $child
  echo "$child $EPOCHSECONDS $started" > "$state/pid"
  wait $child
  code=$?
  rm -f "$state/pid"
  echo "$code $EPOCHSECONDS" > "$state/ended"
  echo "supervise: $name exited with code $code"
  pause 0.5
done
