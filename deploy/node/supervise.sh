#!/bin/bash
# Usage: UNIT=NAME supervise.sh
#
# Runs one service as its unit says, and rotates its log, which must be the standard output. SIGTERM stops both the
# service and this script. The name is not an argument, so that "pkill -f kubelet" ends only the kubelet.
# services/state.sh starts this script, and describes the files that it writes.
#
# This is shell because a node runs one supervisor per service, and a Node.js process would use ten times the memory.
# shellcheck disable=SC2154 # the files in services/ set these variables
. "${0%/*}/services/state.sh"
. "$scripts/services/execute.sh"
. "$scripts/services/dependencies.sh"
. "$scripts/cgroups.sh"
. "$scripts/rotate-log.sh"
select_unit "$UNIT"
unset UNIT
umask 022

# A service must not hold the locks and pipes of the command that started it. Bash reads this script from 255.
for descriptor in /proc/$$/fd/*; do
  descriptor=${descriptor##*/}
  ((descriptor <= 2 || descriptor == 255)) || exec {descriptor}<&-
done

# As under systemd, the service has its own cgroup, so that all its processes together weigh as much as /kubepods.
make_cgroup "system.slice/$name.service"
join_cgroup "system.slice/$name.service"

keep_log_rotated "$log" &
rotation=$!
disown

# On a rootless node, containers inherit the runtime's session keyring, as tools/crun-rootless explains. It must not be
# the user's, so the service gets its own, as under systemd.
in_own_keyring=()
unset COXSWAIN_OWN_KEYRING
if in_user_namespace && keyctl session - true &> /dev/null; then
  in_own_keyring=(keyctl session -)
  export COXSWAIN_OWN_KEYRING=1
fi

child='' sleeper='' restarts=0 starts_in_interval=0 interval_start_ms=0

# finish SUBSTATE RESULT
finish() {
  kill $rotation
  [[ $1 != failed || -e $state/stopped ]] || echo "has failed with the result '$2'" > "$state/obstacle"
  set_phase "$1" "$2"
  finish_job "$2"
  rm -f "$state"/{pid,sessions,supervisor}
  exit 0
}

finish_job() { [ -s "$state/job" ] || echo "$1" > "$state/job"; }

# Sets $code.
wait_for_child() {
  wait "$child"
  code=$?
  echo "$(< "$state/pid")" >> "$state/sessions"
} 2> /dev/null

# sleep_for SECONDS: unlike "pause", a signal always interrupts this.
sleep_for() {
  sleep "$1" &
  sleeper=$!
  wait $sleeper
  sleeper=''
}

stop() {
  local outcome=(dead success)
  trap '' TERM
  read_saved_unit
  # The signal may have arrived before the child was recorded.
  child=$(jobs -pr)
  if [ -n "$sleeper" ]; then
    kill "$sleeper"
  elif [ -n "$child" ] && ! is_running pid; then
    record_process pid "$child"
  fi
  disown -a
  terminate_processes || outcome=(failed timeout)
  echo "0 $EPOCHSECONDS" > "$state/ended"
  log_event "Stopped $name.service - ${unit[Description]}."
  finish_job canceled
  finish "${outcome[@]}"
}

# run_command SUBSTATE LINE: sets $code and $result, and fails if the command does.
run_command() {
  local role=Main key=ExecStart
  [ "$1" != start-pre ] || role=Control key=ExecStartPre
  parse_command "$2"
  [ "$1" != running ] || log_event "Started $name.service - ${unit[Description]}."
  exec_command "$2" "${in_own_keyring[@]}" &
  child=$!
  record_process pid $child
  echo "$child $key=$2" > "$state/process"
  set_phase "$1" success
  if [ "$1" = running ] && find_program "${words[0]}"; then finish_job success; fi
  wait_for_child
  # ExecStartPre cannot start a daemon.
  [ "$1" != start-pre ] || wait_for_members 10000 KILL
  # As under systemd, the start of a simple service succeeds even if its program is missing.
  [[ $1.${unit[Type]} != running.simple ]] || job_result=success
  describe_exit $code
  # For a daemon, SIGHUP, SIGINT, SIGPIPE and SIGTERM are a clean end.
  [[ $code != 0 && $prefixes != *-* && ! $1.$code =~ ^running\.(129|130|141|143)$ ]] || return 0
  if [[ $exit_text == code=killed* ]]; then result=signal; else result=exit-code; fi
  log_event "$name.service: $role process exited, $exit_text"
  return 1
}

# run_commands KEY SUBSTATE
run_commands() {
  local line
  read_list "$1"
  for line in "${entries[@]}"; do
    if ! read_environment; then
      code=1 result=resources
      return 1
    fi
    assignments+=("INVOCATION_ID=$invocation")
    run_command "$2" "$line" || return
  done
}

# The unit stays active. If it has left processes behind, their log still needs this script.
remain_after_exit() {
  find_processes_to_end || finish exited success
  set_phase exited success
  finish_job success
  while :; do sleep_for infinity; done
}

# Runs the service until all its processes have exited. Sets $result.
run_once() {
  local substate=running invocation
  [ "${unit[Type]}" != oneshot ] || substate=start
  result=success job_result=''
  printf -v invocation %08x $SRANDOM $SRANDOM $SRANDOM $SRANDOM
  echo "$invocation" > "$state/invocation"
  run_commands ExecStartPre start-pre && run_commands ExecStart $substate
  # "systemctl daemon-reload" may have changed the settings.
  read_saved_unit
  if [[ "$result" == success && ${unit[RemainAfterExit]} == yes ]]; then remain_after_exit; fi
  terminate_processes || result=${result/success/timeout}
  if [ "$result" = success ]; then
    log_event "$name.service: Deactivated successfully."
  else
    log_event "$name.service: Failed with result '$result'."
  fi
  rm -f "$state"/{pid,sessions}
  echo "$code $EPOCHSECONDS" > "$state/ended"
}

should_restart() {
  case ${unit[Restart]} in
    always) true ;;
    on-success) [ "$result" = success ] ;;
    on-failure) [ "$result" != success ] ;;
    on-abnormal) [[ "$result" == signal || $result == timeout ]] ;;
    on-abort) [ "$result" = signal ] ;;
    no) false ;;
  esac
}

# Counts a start, and fails if it exceeds the unit's limit.
count_start() {
  local now_ms=$((${EPOCHREALTIME/[.,]/} / 1000)) burst=${unit[StartLimitBurst]}
  local span_ms=${unit[StartLimitIntervalSec]%ms}
  ((now_ms - interval_start_ms < span_ms)) || interval_start_ms=$now_ms starts_in_interval=0
  ((burst == 0 || ++starts_in_interval <= burst))
}

wait_for_restart() {
  local seconds span_ms=${unit[RestartSec]%ms}
  set_phase auto-restart "$result"
  finish_job "${job_result:-$result}"
  printf -v seconds %d.%03d $((span_ms / 1000)) $((span_ms % 1000))
  sleep_for "$seconds"
  restarts=$((restarts + 1))
  log_event "$name.service: Scheduled restart job, restart counter is at $restarts."
}

read_saved_unit
trap stop TERM
until [ -e "${unit[X-WaitForPath]:-/}" ]; do
  finish_job waiting
  pause 0.05
done
if ! start_dependencies; then
  log_event "Dependency failed for $name.service - ${unit[Description]}."
  finish failed dependency
fi
while count_start; do
  run_once
  if ! should_restart; then
    finish_job "${job_result:-$result}"
    if [ "$result" = success ]; then finish dead success; else finish failed "$result"; fi
  fi
  wait_for_restart
  read_saved_unit
  [ "${unit[LoadState]}" = loaded ] || finish failed resources
  meets_conditions || finish dead success
done
log_event "$name.service: Start request repeated too quickly."
finish failed "${result/success/start-limit-hit}"
