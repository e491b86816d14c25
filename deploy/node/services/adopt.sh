# shellcheck shell=bash disable=SC2154 # the files of this directory share their variables
# Gives units to the services of a running node that release 2.3.0 or older booted. Their supervisors have recorded a
# command instead, and keep running until the service is restarted.

# print_former_unit CONDITION-FILE COMMAND...
print_former_unit() {
  local word
  printf '[Service]\nRestart=always\nRestartSec=500ms\nStartLimitInterval=0\nKillMode=process\n'
  [ "$1" = - ] || echo "X-WaitForPath=$1"
  [ "$name" != containerd ] || echo Type=notify
  printf ExecStart=
  for word in "${@:2}"; do
    word=${word//[\\\"]/\\&}
    printf ' "%s"' "${word//[%\$]/&&}"
  done
  printf '\n[Install]\nWantedBy=multi-user.target\n'
}

# print_former_drop_in COMMAND...
print_former_drop_in() {
  case $1 in
    */kubelet.sh) [ $# = 1 ] || printf '[Service]\nEnvironment="KUBELET_ROOTLESS_ARGS=%s"\n' "${*:2}" ;;
    */with-env.sh) printf '[Service]\nX-EnvironmentScript=%s\n' "$2" ;;
  esac
}

adopt_former_services() {
  local file command
  for file in "$services"/*/command; do
    [ -w "$file" ] || continue
    select_unit "$(basename "${file%/*}")"
    # The words are the supervisor, the log, the condition and the service's own command.
    eval "command=($(< "$file"))"
    # Without /run/programs, a node has no /usr/bin/kubelet, and its /usr may be the host's.
    if [[ -e /run/programs && -e $scripts/units/$name.service ]]; then
      provide_unit "$(print_former_drop_in "${command[@]:3}")"
    else
      write_file "$generated_units/$name.service" "$(print_former_unit "${command[@]:2}")"
      enable_once
    fi
    parse_unit
    save_unit
    rm -f "$file"
  done
}
