# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# The state of a node's services. Source this file first, and then call select_unit. /run/services/NAME has these files:
#
#   unit        The settings as of the last "systemctl daemon-reload". pkg/node/systemd writes them.
#   files.json  The unit files that they come from.
#   supervisor  "PID SECONDS TICKS" of supervise.sh. SECONDS is a Unix time, and TICKS the start time in /proc.
#   pid         The same for the service's process.
#   locker      The same for the job.sh that holds the file "lock".
#   sessions    The same for each command that has exited, but may have left processes behind.
#   invocation  The INVOCATION_ID in the environment of the service's processes.
#   process     The PID and the directive of the last command.
#   phase       "SUBSTATE RESULT SECONDS RESTARTS", in systemd's terms.
#   job         The result of the supervisor's first attempt to start the service.
#   ended       "CODE SECONDS" of the last exit.
#   stopped     Exists if "coxswain start" must leave the service alone.
#   obstacle    Says why the service will not run by itself. "coxswain start" and "coxswain status" report it.
#
# These scripts prefer builtins, because every process that they start slows down each boot.
scripts=${BASH_SOURCE[0]%/services/*}
services=/run/services
. "$scripts/services/processes.sh"

# The settings of the selected unit. Times are in milliseconds, as in "100ms", and a list has a line for each entry.
declare -A unit

# read_list KEY: sets $entries.
read_list() {
  entries=()
  [ -z "${unit[$1]}" ] || mapfile -t entries <<< "${unit[$1]%$'\n'}"
}

select_unit() {
  name=$1
  state=$services/$1
  log=/var/log/$1.log
}

# pause SECONDS: a read from an idle pipe sleeps without starting a process.
idle=''
pause() {
  [ -n "$idle" ] || exec {idle}<> <(:)
  read -r -t "$1" -u "$idle" || true
}

# pkg/cluster/readiness/exit-reason.ts splits a log into runs at these lines.
log_event() { TZ=UTC printf 'supervise: %(%FT%T)TZ %s\n' -1 "$1" >> "$log"; }

# Sets $session, and $start_ticks, which tells a process from a later one with the same PID. Fails if it has exited.
read_start_ticks() {
  local line fields
  start_ticks=0
  read -r line < "/proc/$1/stat" || return 1
  read -r -a fields <<< "${line##*) }"
  session=${fields[3]}
  start_ticks=${fields[19]}
  # A zombie keeps its files open until its other threads have exited too.
  [[ ${fields[0]} != Z || ${fields[17]} -gt 1 ]]
} 2> /dev/null

# record_process FILE PID
record_process() {
  read_start_ticks "$2"
  echo "$2 $EPOCHSECONDS $start_ticks" > "$state/$1"
}

# is_running FILE: also sets $pid.
is_running() {
  local ticks
  read -r pid _ ticks < "$state/$1" && read_start_ticks "$pid" && [ "$ticks" = "$start_ticks" ]
} 2> /dev/null

# set_phase SUBSTATE RESULT: overwrites the first line, so that a reader never finds an empty file.
set_phase() { echo "$1 $2 $EPOCHSECONDS ${restarts:-0}" 1<> "$state/phase"; }

# describe_exit CODE: sets $exit_text. A shell cannot tell a signal from an exit code above 128.
describe_exit() {
  local names=([0]=SUCCESS [1]=FAILURE [2]=INVALIDARGUMENT [200]=CHDIR [203]=EXEC [216]=GROUP [217]=USER)
  if (($1 > 128 && $1 < 160)); then
    exit_text="code=killed, status=$(($1 - 128))/$(kill -l "$1")"
  else
    exit_text="code=exited, status=$1/${names[$1]:-n/a}"
  fi
}

# shellcheck source=/dev/null
read_saved_unit() { [ -e "$state/unit" ] && . "$state/unit"; }

# Fails, and sets $unmet_condition, if the unit is to be skipped.
meets_conditions() {
  local condition
  read_list ConditionPathExists
  for condition in "${entries[@]}"; do
    unmet_condition=ConditionPathExists=$condition
    if [[ $condition == !* ]]; then [ ! -e "${condition:1}" ]; else [ -e "$condition" ]; fi || return
  done
}

# Starts the supervisor in the background, with the environment of the node instead of the caller's.
launch_supervisor() {
  local environment restarts=0
  mapfile -d '' environment < /proc/1/environ
  : > "$state/job"
  set_phase start success
  env -i --chdir=/ --default-signal "${environment[@]}" "UNIT=$name" setsid "$scripts/supervise.sh" \
    < /dev/null &>> "$log" &
  record_process supervisor $!
  disown
}
