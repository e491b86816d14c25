#!/bin/bash
# Usage: UNIT=NAME job.sh start | restart | stop | reload | reset-failed | kill SIGNAL all|main
#
# Acts on a service's supervisor and processes, with its saved settings. Prints "launched" if it has started a
# supervisor. pkg/node/systemd/systemctl/jobs.ts checks the unit before, and reports the result.
# shellcheck disable=SC2154 # the files of this directory share their variables
. "${0%/*}/state.sh"
. "$scripts/services/execute.sh"
select_unit "$UNIT"
unset UNIT
umask 022
# The job goes on if systemctl ends, as it does when a service restarts itself.
trap '' PIPE

fail() {
  echo "$1" >&2
  exit 1
}

# Keeps two jobs from starting two supervisors. Sets $substate.
lock() {
  exec 9> "$state/lock" && flock 9 || exit
  record_process locker $$
  substate=running
  read -r substate _ 2> /dev/null < "$state/phase" || true
}

# wait_for_supervisor MILLISECONDS: 0 means no limit.
wait_for_supervisor() {
  local waited_ms=0
  while is_running supervisor; do
    (($1 == 0 || waited_ms < $1)) || return 1
    pause 0.02
    waited_ms=$((waited_ms + 20))
  done
}

end_processes() {
  local timeout_ms=${unit[TimeoutStopSec]%ms}
  if is_running supervisor; then
    kill -TERM "$pid" 2> /dev/null
    # The supervisor has its own timeout, but it may hang.
    wait_for_supervisor $((timeout_ms == 0 ? 0 : timeout_ms + 1000)) && return
    wait_for_members 10000 KILL
    wait_for_supervisor 10000 || fail "Failed to stop $name.service: process $pid is still running."
    set_phase failed timeout
  elif [[ -e $state/supervisor || $substate == exited ]]; then
    # The service may have outlived its supervisor.
    if terminate_processes; then set_phase dead success; else set_phase failed timeout; fi
  fi
}

restart() {
  rm -f "$state/stopped"
  end_processes
  rm -f "$state/obstacle"
  if ! meets_conditions; then
    echo "$name.service was skipped because of an unmet condition check ($unmet_condition)." >&2
    return 0
  fi
  read_environment >&2
  launch_supervisor
  echo launched
}

# A start does not wait for the rest of RestartSec.
start() {
  case $substate in
    exited) return 0 ;;
    start*) is_running supervisor && return ;;
    running) is_running supervisor && is_running pid && return ;;
  esac
  restart
}

stop() {
  : > "$state/stopped"
  end_processes
}

reload() {
  local line
  read_environment >&2 || return
  if is_running pid; then assignments+=("MAINPID=$pid"); fi
  read_list ExecReload
  for line in "${entries[@]}"; do
    (exec_command "$line") &>> "$log" || [[ $line == -* ]] || return
  done
}

# signal_processes SIGNAL all|main
signal_processes() {
  kill -l "$1" &> /dev/null || fail "Failed to parse signal string $1."
  [ "$2" != main ] || unit[KillMode]=process
  find_processes_to_end || fail "Failed to kill unit $name.service: No main process to kill"
  # A process may have exited meanwhile.
  kill -s "$1" "${members[@]}" 2> /dev/null || true
}

read_saved_unit
case $1 in
  start) lock && start ;;
  restart) lock && restart ;;
  stop) lock && stop ;;
  reload) reload ;;
  reset-failed) set_phase dead success ;;
  kill) signal_processes "$2" "$3" ;;
esac
