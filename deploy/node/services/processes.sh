# shellcheck shell=bash disable=SC2154 # the files of this directory share their variables
# Finds and ends the processes of the selected service, as systemd.kill(5) describes. The supervisor calls these
# functions from a trap, where "return" needs a code.

# Sets $members to all processes of the service. They are in its cgroup. A rootless node may have no cgroups, so a
# process also counts if it is in the session of one of the service's commands, or has inherited its INVOCATION_ID.
#
# As under systemd, the main process is the first to get a signal. Otherwise it could exit because a child has ended.
find_members() {
  local file pid main_pid invocation ticks session start_ticks
  local -A is_marked is_command is_manager
  members=()
  for file in /sys/fs/cgroup/{,pids/}"system.slice/$name.service/cgroup.procs"; do
    while read -r pid; do is_marked[$pid]=1; done < "$file"
  done
  if read -r invocation < "$state/invocation"; then
    for file in $(grep -lzxF "INVOCATION_ID=$invocation" /proc/[0-9]*/environ); do is_marked[${file//[!0-9]/}]=1; done
  fi
  for file in sessions pid; do
    while read -r pid _ ticks; do
      # Another process may have the PID by now.
      if ! read_start_ticks "$pid" || [ "$start_ticks" = "${ticks:-$start_ticks}" ]; then is_command[$pid]=1; fi
    done < "$state/$file"
  done
  read -r main_pid _ < "$state/pid"
  if read -r pid _ < "$state/supervisor"; then is_manager[$pid]=1; fi
  if is_running locker; then is_manager[$pid]=1; fi
  for file in /proc/[0-9]*; do
    pid=${file#/proc/}
    read_start_ticks "$pid" || continue
    # A new command is in the supervisor's session for a moment.
    [[ -z ${is_manager[$session]} || -n ${is_command[$pid]} ]] || continue
    [ -n "${is_marked[$pid]}${is_command[$pid]}${is_command[$session]}" ] || continue
    if [ "$pid" = "$main_pid" ]; then members=("$pid" "${members[@]}"); else members+=("$pid"); fi
  done
} 2> /dev/null

# Sets $members to the processes that KillMode selects, and fails if there are none.
find_processes_to_end() {
  members=()
  if [ "${unit[KillMode]}" != process ]; then
    find_members
  elif is_running pid; then
    members=("$pid")
  fi
  [ ${#members[@]} != 0 ]
}

# wait_for_members MILLISECONDS [SIGNAL]: also waits for processes that start meanwhile. 0 means no limit.
wait_for_members() {
  local member waited_ms=0
  while find_processes_to_end; do
    [ -z "$2" ] || kill -s "$2" "${members[@]}"
    for member in "${members[@]}"; do
      while read_start_ticks "$member"; do
        (($1 == 0 || waited_ms < $1)) || return 1
        pause 0.02
        waited_ms=$((waited_ms + 20))
      done
    done
  done
} 2> /dev/null

# Sends SIGTERM, and SIGKILL to the processes that are left after TimeoutStopSec. Fails if there were any.
terminate_processes() {
  find_processes_to_end || return 0
  set_phase stop-sigterm success
  kill -TERM "${members[@]}" 2> /dev/null
  kill -CONT "${members[@]}" 2> /dev/null
  wait_for_members "${unit[TimeoutStopSec]%ms}" && return 0
  log_event "$name.service: State 'stop-sigterm' timed out. Killing."
  wait_for_members 10000 KILL
  return 1
}
