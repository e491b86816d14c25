# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# Wants=, Requires= and After= of the loaded unit.

# Sets $dependencies. A node reaches every target before it starts a service.
read_dependencies() {
  local word words
  dependencies=()
  read -r -d '' -a words <<< "${unit[$1]}"
  for word in "${words[@]}"; do
    [[ $word == *.target ]] || dependencies+=("${word%.service}")
  done
}

is_starting() {
  local job=$services/$1/job
  [[ -e $job && ! -s $job ]] && return
  # containerd is ready once it listens.
  [[ $1 == containerd && -e $services/$1/pid && ! -S /run/containerd/containerd.sock ]]
}

start_dependency() { is_starting "$1" || systemctl start --no-block -- "$1"; }

# Starts the wanted and required services, and waits for those that come before this one. Fails if a required one does.
start_dependencies() {
  local dependency required=' ' deadline=$((SECONDS + 90))
  read_dependencies Wants
  for dependency in "${dependencies[@]}"; do start_dependency "$dependency"; done
  read_dependencies Requires
  for dependency in "${dependencies[@]}"; do
    start_dependency "$dependency" || return
    required+="$dependency "
  done
  read_dependencies After
  for dependency in "${dependencies[@]}"; do
    # The deadline ends a cycle.
    while ((SECONDS < deadline)) && is_starting "$dependency"; do pause 0.05; done
    [[ $required == *" $dependency "* && -e $services/$dependency/job ]] || continue
    [ "$(< "$services/$dependency/job")" = success ] || return
  done
  return 0
}
