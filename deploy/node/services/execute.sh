# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# Runs the command lines of the loaded unit.
. "$scripts/services/environment.sh"
. "$scripts/services/identity.sh"

# Sets $assignments from the Environment= lines.
read_assignments() {
  local line word
  assignments=()
  read_list Environment
  for line in "${entries[@]}"; do
    split_words "$line" || unset 'words[-1]'
    for word in "${words[@]}"; do
      if [[ $word =~ ^$variable_name= ]]; then assignments+=("$word"); fi
    done
  done
}

# Sets $assignments. Environment files come last, so they take precedence. Prints what is wrong with them.
read_environment() {
  local pattern file IFS=
  read_assignments
  read_list EnvironmentFile
  for pattern in "${entries[@]}"; do
    for file in ${pattern#-}; do
      if [ -f "$file" ]; then
        read_environment_file "$file"
      elif [[ $pattern != -* ]]; then
        echo "$name.service: Failed to load environment files: $file: No such file or directory"
        return 1
      fi
    done
  done
}

# find_program NAME: sets $program, or fails and sets $exec_error.
find_program() {
  program=$1
  [[ $1 == /* ]] || program=$(type -P "$1")
  if [ -e "$program" ]; then exec_error='Permission denied'; else exec_error='No such file or directory'; fi
  [[ -f $program && -x $program ]]
}

# Like systemd, this takes the highest limit that the host allows.
limit_open_files() {
  [ "$1" != infinity ] && ulimit -n "$1" 2> /dev/null && return
  ulimit -n hard
  [ "$1" = infinity ] || echo "$name.service: LimitNOFILE=$1 exceeds the host's limit, using $(ulimit -n)."
}

# exec_command LINE [WRAPPER...]: replaces this shell with a command that leads its own process group. Call
# read_environment first.
exec_command() {
  local assignment environment as_user
  local -A variables
  parse_command "$1"
  prepare_identity
  cd "${unit[WorkingDirectory]:-/}" 2> /dev/null || fail_step CHDIR 200 "cannot enter ${unit[WorkingDirectory]}"
  find_program "${words[0]}" || fail_step EXEC 203 "$exec_error"
  [ -z "${unit[UMask]}" ] || umask "${unit[UMask]}"
  # Like systemd in a container, this goes on if the host does not allow a lower score.
  [ -z "${unit[OOMScoreAdjust]}" ] || echo "${unit[OOMScoreAdjust]}" 2> /dev/null > /proc/self/oom_score_adj
  [ -z "${unit[LimitNOFILE]}" ] || limit_open_files "${unit[LimitNOFILE]}"
  mapfile -d '' environment < /proc/1/environ
  for assignment in "${environment[@]}" "${assignments[@]}"; do variables[${assignment%%=*}]=${assignment#*=}; done
  expand_arguments "${words[@]:1}"
  # shellcheck source=/dev/null
  [ -z "${unit[X-EnvironmentScript]}" ] || . "${unit[X-EnvironmentScript]}"
  [ -z "$idle" ] || exec {idle}<&-
  exec "${@:2}" "${as_user[@]}" env --default-signal "${assignments[@]}" /usr/bin/setsid "$program" "${arguments[@]}"
}
