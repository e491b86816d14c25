# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# The verbs of systemctl that describe the loaded unit. Formats and exit codes are systemd's.

since() {
  local seconds=$((EPOCHSECONDS - $1)) age
  if ((seconds >= 3600)); then
    age="$((seconds / 3600))h $((seconds % 3600 / 60))min"
  elif ((seconds >= 60)); then
    age="$((seconds / 60))min $((seconds % 60))s"
  else
    age=${seconds}s
  fi
  echo "since $(timestamp "$1"); $age ago"
}

timestamp() { TZ=UTC printf '%(%a %F %T UTC)T' "$1"; }

# print_field LABEL TEXT
print_field() { printf '%12s %s\n' "${1:+$1:}" "$2"; }

# Sets what describe_exit sets, for the process whose failure has led to the current state.
read_failed_exit() {
  local code
  [[ $result == exit-code || $result == signal ]] && read -r code _ < "$state/ended" && describe_exit "$code"
}

print_files() {
  local file label=Drop-In directory=''
  read_file_state
  case ${unit[LoadState]} in
    loaded) print_field Loaded "loaded (${unit[FragmentPath]}; $file_state; preset: enabled)" ;;
    masked) print_field Loaded "masked (Reason: Unit $name.service is masked.)" ;;
    not-found) print_field Loaded "not-found (Reason: Unit $name.service not found.)" ;;
    bad-setting) print_field Loaded "bad-setting (Reason: Unit $name.service has a bad unit file setting.)" ;;
  esac
  read_list DropInPaths
  for file in "${entries[@]}"; do
    [ "${file%/*}" = "$directory" ] || print_field "$label" "${file%/*}"
    print_field '' "└─${file##*/}"
    label='' directory=${file%/*}
  done
}

print_process() {
  local command
  if ((main_pid != 0)); then
    mapfile -d '' command < "/proc/$main_pid/cmdline"
    print_field 'Main PID' "$main_pid (${command[0]##*/})"
    print_field '' "└─$main_pid ${command[*]}"
  elif read_failed_exit; then
    print_field Process "$(< "$state/process") ($exit_text)"
  elif [ ! -e "${unit[X-WaitForPath]:-/}" ]; then
    print_field Condition "waiting for ${unit[X-WaitForPath]}"
  elif ! meets_conditions; then
    print_field Condition "$unmet_condition is not met"
  fi
}

print_status() {
  local summary=$active_state
  local -A symbols=([inactive]=○ [failed]=×)
  if [[ ${unit[LoadState]} == not-found && $active_state == inactive ]]; then
    report_unknown 4 "Unit $name.service could not be found."
    return
  fi
  print_warnings
  echo "${symbols[$active_state]:-●} $name.service - ${unit[Description]}"
  print_files
  [ "$substate" = failed ] || summary+=" ($substate)"
  [ "$result" = success ] || summary+=" (Result: $result)"
  print_field Active "$summary${phase_since:+ $(since "$phase_since")}"
  read_list Documentation
  [ ${#entries[@]} = 0 ] || print_field Docs "${entries[*]}"
  print_process
  echo
  "$scripts/tools/journalctl" --quiet --no-pager -n "${options[lines]:-10}" -o "${options[output]:-short}" -u "$name" ||
    return
  [ "$active_state" = active ] || return 3
}

print_unit_text() {
  warn_if_changed
  read_file_state
  case $file_state in
    not-found) report_unknown 1 "No files found for $name.service." ;;
    masked) echo "# Unit $name.service is masked." ;;
    *) printf %s "$unit_text" ;;
  esac
}

all_properties=(
  Id Description LoadState ActiveState SubState Result MainPID ExecMainPID ExecMainStatus NRestarts ActiveEnterTimestamp
  ExecMainStartTimestamp UnitFileState FragmentPath DropInPaths NeedDaemonReload Type Restart RestartUSec
  TimeoutStopUSec KillMode ExecStartPre ExecStart ExecReload Environment EnvironmentFiles WorkingDirectory
)

ignores_errors() { if [[ $1 == -* ]]; then echo ignore_errors=yes; else echo ignore_errors=no; fi; }

# print_property NAME: prints a line for each value.
print_property() {
  local entry span exit_status=0
  read_list "$1"
  case $1 in
    Id) echo "$name.service" ;;
    ActiveState) echo "$active_state" ;;
    SubState) echo "$substate" ;;
    Result) echo "$result" ;;
    *MainPID) echo "$main_pid" ;;
    NRestarts) echo "$restarts" ;;
    *Timestamp) [ "$active_state" != active ] || timestamp "$phase_since" ;;
    UnitFileState) read_file_state && echo "${file_state#not-found}" ;;
    NeedDaemonReload) if needs_reload; then echo yes; else echo no; fi ;;
    ExecMainStatus)
      read_failed_exit
      echo "$exit_status"
      ;;
    *USec)
      span=${unit[${1%USec}Sec]}
      if [[ $span == *[0-9] ]]; then echo "${span}s"; else echo "$span"; fi
      ;;
    Exec*)
      for entry in "${entries[@]}"; do
        parse_command "$entry"
        echo "{ path=${words[0]} ; argv[]=${words[*]} ; $(ignores_errors "$entry") }"
      done
      ;;
    Environment) print_assignments ;;
    EnvironmentFiles)
      read_list EnvironmentFile
      for entry in "${entries[@]}"; do echo "${entry#-} ($(ignores_errors "$entry"))"; done
      ;;
    *) echo "${entries[*]}" ;;
  esac
}

# Prints the last assignment of each variable.
print_assignments() {
  local assignment variable quoted=()
  local -A positions
  read_assignments
  for assignment in "${assignments[@]}"; do
    variable=${assignment%%=*}
    [[ $assignment != *' '* ]] || assignment=\"$assignment\"
    quoted[${positions[$variable]:=${#quoted[@]}}]=$assignment
  done
  echo "${quoted[*]}"
}

print_properties() {
  local property value requested=${options[property]//,/ }
  for property in "${all_properties[@]}"; do
    [[ -z $requested || " $requested " == *" $property "* ]] || continue
    while IFS= read -r value; do
      if [ -n "${options[value]}" ]; then echo "$value"; else echo "$property=$value"; fi
    done <<< "$(print_property "$property")"
  done
  for property in $requested; do
    [[ " ${all_properties[*]} " == *" $property "* ]] && continue
    report 1 "The property $property is not supported on this node." || return
  done
}

# has_state STATE CODE: prints the unit's state, and returns CODE if it is another.
has_state() {
  [ -n "${options[quiet]}" ] || echo "$active_state"
  [ "$active_state" != "$1" ] || return 0
  [ "${unit[LoadState]}" != not-found ] || report_unknown 4 || return
  return "$2"
}

is_enabled() {
  read_file_state
  [ -n "${options[quiet]}" ] || echo "$file_state"
  [ "$file_state" != not-found ] || return 4
  [[ $file_state == enabled || $file_state == static ]]
}

# is_listed STATE...: whether --type and --state select a service with these states.
is_listed() {
  local candidate
  [[ ,${options[type]:-service}, == *,service,* ]] || return
  for candidate in "$@"; do
    [[ ,${options[state]:-$candidate}, != *",$candidate,"* ]] || return 0
  done
  return 1
}

print_unit_row() { printf '%-28s %-11s %-12s %-12s %s\n' "$@"; }
print_file_row() { printf '%-28s %s\n' "$@"; }

list_unit() {
  [[ -d $state && ($active_state != inactive || -n ${options[all]}${options[state]}) ]] || return 0
  is_listed "${unit[LoadState]}" "$active_state" "$substate" || return 0
  print_unit_row "$name.service" "${unit[LoadState]}" "$active_state" "$substate" "${unit[Description]}"
}

list_unit_file() {
  read_file_state
  [ "$file_state" != not-found ] && is_listed "$file_state" && print_file_row "$name.service" "$file_state"
}
