# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# Finds and parses the files of the unit $name. docs/node-services.md lists the directives.

admin_units=/etc/systemd/system
# The kubelet would take /run/systemd/system as a sign of systemd.
generated_units=/run/systemd/generator
package_units=/usr/lib/systemd/system
# In the order of precedence.
unit_directories=("$admin_units" /run/systemd/system "$generated_units" /usr/local/lib/systemd/system "$package_units")
enabled_units=$admin_units/multi-user.target.wants

# The settings of the loaded unit. The entries of a list each end with a newline.
declare -A unit
list_directives='Documentation ConditionPathExists Environment EnvironmentFile ExecStartPre ExecStart ExecReload'
declare -A default_settings=(
  [Type]=simple [Restart]=no [RestartSec]=100ms [KillMode]=control-group [TimeoutStopSec]='1min 30s'
  [StartLimitIntervalSec]=10s [StartLimitBurst]=5 [RemainAfterExit]=no
)

# read_list KEY: sets $entries.
read_list() {
  entries=()
  [ -z "${unit[$1]}" ] || mapfile -t entries <<< "${unit[$1]%$'\n'}"
}

# Sets $fragment, the unit's main file, and $drop_ins. Drop-ins apply in the order of their names, whatever their
# directories. Of two files with the same name, only the one with precedence counts.
find_unit_files() {
  local directory file index LC_ALL=C
  fragment='' drop_ins=()
  for directory in "${unit_directories[@]}"; do
    [[ -n $fragment || ! -e $directory/$name.service ]] || fragment=$directory/$name.service
  done
  [ -s "$fragment" ] || return 0
  for directory in "${unit_directories[@]/%//$name.service.d}" "${unit_directories[@]/%//service.d}"; do
    for file in "$directory"/*.conf; do
      [[ -e $file && ! -d $file ]] || continue
      index=0
      while [[ -n ${drop_ins[index]} && ${drop_ins[index]##*/} < ${file##*/} ]]; do index=$((index + 1)); done
      [ "${drop_ins[index]##*/}" = "${file##*/}" ] || drop_ins=("${drop_ins[@]:0:index}" "$file" "${drop_ins[@]:index}")
    done
  done
}

# Sets $unit_text to the unit's files as "systemctl cat" prints them.
read_unit_text() {
  local file
  find_unit_files
  unit_text=''
  for file in ${fragment:+"$fragment"} "${drop_ins[@]}"; do
    unit_text+="${unit_text:+$'\n'}# $file"$'\n'$(< "$file")$'\n'
  done
}

# Sets $file_state, as "systemctl is-enabled" prints it.
read_file_state() {
  read_unit_text
  if [ -z "$fragment" ]; then
    file_state=not-found
  elif [ ! -s "$fragment" ]; then
    file_state=masked
  elif [ -L "$enabled_units/$name.service" ]; then
    file_state=enabled
  elif [[ $unit_text =~ $'\n'[[:blank:]]*WantedBy ]]; then
    file_state=disabled
  else
    file_state=static
  fi
}

add_warning() { unit[warnings]+="$location: $1"$'\n'; }

refuse_unit() {
  add_warning "$1"
  unit[LoadState]=bad-setting
}

# check_directive SECTION.KEY VALUE: returns 1 for an unsupported value, and 2 for an unsupported directive.
check_directive() {
  case $1 in
    Unit.Description | Unit.Documentation) ;;
    Service.Environment | Service.ExecStartPre | Service.ExecStart | Service.ExecReload) ;;
    # A node reaches every target before it starts a service.
    Unit.After | Unit.Wants | Unit.Requires) [[ $2 =~ ^([^\ ]+\.target\ *)+$ ]] ;;
    Unit.ConditionPathExists) [[ ${2#!} == /* ]] ;;
    Unit.StartLimitIntervalSec | Service.RestartSec | Service.TimeoutStopSec) parse_time_span "$2" ;;
    Unit.StartLimitBurst | Service.StartLimitBurst) [[ $2 =~ ^(0|[1-9][0-9]*)$ ]] ;;
    Service.Type) [[ $2 =~ ^(simple|exec|oneshot)$ || $name.$2 == containerd.notify ]] ;;
    Service.Restart) [[ $2 =~ ^(no|always|on-success|on-failure|on-abnormal|on-abort)$ ]] ;;
    Service.RemainAfterExit) [[ $2 =~ ^(yes|true|no|false)$ ]] ;;
    Service.KillMode) [[ $2 =~ ^(control-group|process)$ ]] ;;
    Service.LimitNOFILE) [[ $2 =~ ^([1-9][0-9]*|infinity)$ ]] ;;
    Service.EnvironmentFile) [[ ${2#-} == /* ]] ;;
    Service.WorkingDirectory | Service.X-WaitForPath | Service.X-EnvironmentScript) [[ $2 == /* ]] ;;
    Install.WantedBy) [[ $2 =~ ^(multi-user|default)\.target$ ]] ;;
    *) return 2 ;;
  esac
}

check_command() {
  if ! parse_command "$1"; then
    refuse_unit "Unbalanced quoting: $1"
  elif [[ -z ${words[0]} || ${words[0]} == [!/]*/* ]]; then
    refuse_unit "Neither a valid executable name nor an absolute path: ${words[0]}"
  elif [[ $prefixes == *[@:]* ]]; then
    refuse_unit 'The prefixes "@" and ":" are not supported on this node.'
  fi
}

check_assignments() {
  local word
  split_words "$1" || add_warning "Invalid syntax, ignoring: $1"
  for word in "${words[@]}"; do
    [[ $word =~ ^$variable_name= ]] || add_warning "Invalid environment assignment, ignoring: $word"
  done
}

# apply_directive SECTION KEY VALUE
apply_directive() {
  local section=$1 key=$2 support
  [ "$key" != StartLimitInterval ] || section=Unit key=StartLimitIntervalSec
  expand_specifiers "$3"
  local has_unknown_specifier=$? value=$expanded
  check_directive "$section.$key" "$value"
  support=$?
  if ((support == 2)); then
    add_warning "$key= in section [$section] is not supported on this node, ignoring."
  elif [ -z "$3" ]; then
    unit[$key]=${default_settings[$key]}
  elif ((support == 1 || has_unknown_specifier)); then
    add_warning "$key=$3 is invalid or not supported on this node, ignoring."
  elif [[ " $list_directives " == *" $key "* ]]; then
    [[ $key != Exec* ]] || check_command "$value"
    [ "$key" != Environment ] || check_assignments "$value"
    unit[$key]+=$value$'\n'
  else
    unit[$key]=$value
  fi
}

parse_file() {
  local lines line statement='' section='' number=0 location key
  mapfile -t lines < "$1"
  # The empty line ends a continuation at the end of the file.
  for line in "${lines[@]}" ''; do
    location=$1:$((++number))
    trim "$line"
    [[ $trimmed != [\#\;]* ]] || continue
    if [[ $trimmed == *\\ && $trimmed != *\\\\ ]]; then
      statement+="${trimmed%\\} "
      continue
    fi
    line=$statement$trimmed
    statement=''
    if [ -z "$line" ]; then
      continue
    elif [[ $line == \[*\] ]]; then
      section=${line:1:-1}
    elif [ -z "$section" ]; then
      add_warning 'Assignment outside of section. Ignoring.'
    elif [[ $line != ?*=* ]]; then
      add_warning "Missing '=', ignoring line."
    else
      trim "${line%%=*}"
      key=$trimmed
      trim "${line#*=}"
      apply_directive "$section" "$key" "$trimmed"
    fi
  done
}

# Sets $unit from the files on the disk.
parse_unit() {
  local key file location=$name.service LC_ALL=C
  read_unit_text
  unit=([LoadState]=loaded [Description]=$name.service [FragmentPath]=$fragment [text]=$unit_text)
  for key in "${!default_settings[@]}"; do unit[$key]=${default_settings[$key]}; done
  if [ ! -s "$fragment" ]; then
    if [ -z "$fragment" ]; then unit[LoadState]=not-found; else unit[LoadState]=masked; fi
    return
  fi
  parse_file "$fragment"
  for file in "${drop_ins[@]}"; do
    parse_file "$file"
    unit[DropInPaths]+=$file$'\n'
  done
  read_list ExecStart
  if ((${#entries[@]} == 0)); then
    refuse_unit 'Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing.'
  elif ((${#entries[@]} > 1)) && [ "${unit[Type]}" != oneshot ]; then
    refuse_unit \
      'Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.'
  fi
}
