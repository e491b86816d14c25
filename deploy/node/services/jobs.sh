# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# The verbs of systemctl that start, stop and signal the loaded unit. Messages and exit codes are systemd's.

require_startable() {
  local failure="Failed to $verb $name.service: Unit $name.service"
  case ${unit[LoadState]} in
    not-found) report_unknown 5 "$failure not found." ;;
    masked) report 1 "$failure is masked." ;;
    bad-setting) report 1 "$failure has a bad unit file setting." ;;
  esac
}

# while_locked COMMAND...: keeps two commands from starting two supervisors.
while_locked() {
  [ -d "$state" ] || mkdir -p "$state"
  { flock 9 && "$@"; } 9> "$state/lock"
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
  if is_running supervisor; then
    kill -TERM "$pid" 2> /dev/null
    parse_time_span "${unit[TimeoutStopSec]}"
    # The supervisors of 2.4.0 and earlier releases have no timeout of their own.
    wait_for_supervisor $((span_ms == 0 ? 0 : span_ms + 1000)) && return
    wait_for_members 10000 KILL
    wait_for_supervisor 10000 || report 1 "Failed to stop $name.service: process $pid is still running." || return
    set_phase failed timeout
  elif [[ -e $state/supervisor || $substate == exited ]]; then
    # The service may have outlived its supervisor.
    if terminate_processes; then set_phase dead success; else set_phase failed timeout; fi
  fi
}

# Replaces what runs of the service with a new supervisor. Sets $is_launched.
relaunch() {
  local is_saved=''
  if stays_loaded && [ -e "$state/unit" ]; then is_saved=1; fi
  # An interruption must not leave the service stopped for "coxswain start".
  rm -f "$state/stopped"
  end_processes || return
  rm -f "$state/obstacle"
  [ -n "$is_saved" ] || save_unit
  if ! meets_conditions; then
    echo "$name.service was skipped because of an unmet condition check ($unmet_condition)." >&2
    return 0
  fi
  read_environment >&2
  launch_supervisor
  is_launched=1
}

# A start does not wait for the rest of RestartSec.
launch_unless_running() {
  read_state
  [ "$substate" != exited ] || return 0
  if [[ $substate == running || $substate == start* ]] && is_running supervisor; then return; fi
  relaunch
}

# containerd would tell systemd when it is ready. It logs that too, unless its log level is raised.
is_containerd_ready() {
  tac "$log" | sed '/^supervise: /q' | grep -q 'containerd successfully booted' && return
  ((SECONDS > 2)) && crictl --runtime-endpoint=unix:///run/containerd/containerd.sock pods &> /dev/null
}

# Sets $job_result.
wait_for_containerd() {
  local deadline=$((SECONDS + 90))
  until is_containerd_ready; do
    read_state
    [[ $substate == running && $restarts == 0 ]] || job_result=exit-code
    ((SECONDS < deadline)) || job_result=timeout
    [ "$job_result" = success ] || return 0
    pause 0.1
  done
}

wait_for_start() {
  local job_result reason
  while [ ! -s "$state/job" ] && is_running supervisor; do pause 0.01; done
  job_result=$(< "$state/job")
  [[ $job_result != success || ${unit[Type]} != notify ]] || wait_for_containerd
  case $job_result in
    success) return 0 ;;
    waiting) report 0 "$name.service will start once ${unit[X-WaitForPath]} exists." && return ;;
    exit-code) reason='failed because the control process exited with error code' ;;
    signal) reason='failed because a fatal signal was delivered to the control process' ;;
    resources) reason='failed because of unavailable resources or another system error' ;;
    timeout) reason='failed because a timeout was exceeded' ;;
    *) reason=canceled ;;
  esac
  report 1 "Job for $name.service $reason." \
    "See \"systemctl status $name.service\" and \"journalctl -xeu $name.service\" for details."
}

# run_start_job FUNCTION
run_start_job() {
  local is_launched=''
  print_warnings
  require_startable && while_locked "$1" || return
  [[ -z $is_launched || -n ${options[no-block]} ]] || wait_for_start
}

start_unit() { run_start_job launch_unless_running; }
restart_unit() { run_start_job relaunch; }

stop_unit() {
  if [[ ${unit[LoadState]} == not-found && $active_state == inactive ]]; then
    report_unknown 5 "Failed to stop $name.service: Unit $name.service not loaded."
    return
  fi
  warn_if_changed
  [ -d "$state" ] || return 0
  : > "$state/stopped"
  while_locked end_processes
}

reload_unit() {
  local line
  require_startable || return
  if [ -z "${unit[ExecReload]}" ]; then
    report 3 "Failed to reload $name.service: Job type reload is not applicable for unit $name.service."
    return
  fi
  [ "$active_state" = active ] || report 1 "$name.service is not active, cannot reload." || return
  print_warnings
  read_environment >&2 || return
  ((main_pid == 0)) || assignments+=("MAINPID=$main_pid")
  read_list ExecReload
  for line in "${entries[@]}"; do
    (exec_command "$line") &>> "$log" || [[ $line == -* ]] || report 1 "Job for $name.service failed." || return
  done
}

reload_or_restart_unit() {
  if [[ -n ${unit[ExecReload]} && $active_state == active ]]; then reload_unit; else restart_unit; fi
}

# if_started FUNCTION
if_started() {
  if [[ $active_state == activ* ]]; then "$1"; else require_startable; fi
}

kill_unit() {
  local signal=${options[signal]:-TERM} whom=${options[kill-whom]:-all} failure="Failed to kill unit $name.service"
  [[ $whom == all || $whom == main ]] || report 1 "$failure: --kill-whom must be all or main." || return
  [ "$whom" != main ] || unit[KillMode]=process
  find_processes_to_end || report_unknown 1 "$failure: No main process to kill" || return
  kill -s "$signal" "${members[@]}" 2> /dev/null || report 1 "Failed to parse signal string $signal."
}

reset_failed_unit() {
  if [ "$active_state" = failed ]; then
    restarts=0
    set_phase dead success
  elif [ "${unit[LoadState]}" = not-found ]; then
    report_unknown 1 "Failed to reset failed state of unit $name.service: Unit $name.service not loaded."
  fi
}
