# shellcheck shell=bash disable=SC2154 # the files of this directory share their variables
# The verbs of systemctl that change or reload unit files. Messages and exit codes are systemd's.

reload_settings() {
  if ! read_saved_unit || needs_reload; then
    parse_unit
    save_unit
  fi
  printf %s "${unit[warnings]}" >&2
}

announce() { [ -n "${options[quiet]}" ] || echo "$1" >&2; }

require_unit_file() {
  read_file_state
  [ "$file_state" != not-found ] || report_unknown 1 "Failed to $verb unit: Unit $name.service does not exist"
}

enable_unit() {
  require_unit_file || return
  [ "$file_state" != masked ] || report 1 "Failed to enable unit: Unit $fragment is masked" || return
  [ "$file_state" != enabled ] || return 0
  parse_unit
  if [ -z "${unit[WantedBy]}" ]; then
    echo "$name.service has no WantedBy=multi-user.target in its [Install] section, so it will not start at boot." >&2
    return
  fi
  # If only the boot has left the service out, "coxswain start" may start it now.
  [ ! -e "$state/obstacle" ] || rm -f "$state/stopped"
  link_unit && save_unit && announce "Created symlink '$enabled_units/$name.service' → '$fragment'."
}

remove_path() { rm -r "$1" && announce "Removed '$1'."; }

disable_unit() {
  if [ -L "$enabled_units/$name.service" ]; then remove_path "$enabled_units/$name.service"; else require_unit_file; fi
}

mask_unit() {
  local link=$admin_units/$name.service
  [ ! "$link" -ef /dev/null ] || return 0
  [ ! -e "$link" ] || report 1 "Failed to mask unit: File '$link' already exists" || return
  [ "${unit[LoadState]}" != not-found ] || report_unknown 0 "Unit $name.service does not exist, proceeding anyway."
  mkdir -p "$admin_units" && ln -s /dev/null "$link" && announce "Created symlink '$link' → '/dev/null'."
}

unmask_unit() {
  read_file_state
  case $file_state in
    masked) remove_path "$fragment" ;;
    not-found) report_unknown 0 "Unit $name.service does not exist, proceeding anyway." ;;
  esac
}

# Removes the administrator's drop-ins, and a copy that overrides the node's own unit.
revert_unit() {
  local copy=$admin_units/$name.service
  require_unit_file || return
  [ ! -e "$copy.d" ] || remove_path "$copy.d" || return
  [[ -e $package_units/$name.service || -e $generated_units/$name.service ]] || return 0
  [ ! -e "$copy" ] || remove_path "$copy"
}

edit_unit() {
  local drop_in=${options[drop-in]:-override} draft text
  local file=$admin_units/$name.service.d/${drop_in%.conf}.conf
  local original=$file
  require_unit_file || return
  [ "$file_state" != masked ] || report 1 "Cannot edit $name.service: unit is masked." || return
  [ -z "${options[full]}" ] || file=$admin_units/$name.service original=$fragment
  if [ -n "${options[stdin]}" ]; then
    text=$(cat)
  else
    [ -t 1 ] || report 1 'Cannot edit units if not on a tty.' || return
    draft=$(mktemp --suffix=.conf) || return
    [ ! -e "$original" ] || cat "$original" > "$draft"
    ${SYSTEMD_EDITOR:-${EDITOR:-${VISUAL:-vi}}} "$draft" && text=$(< "$draft")
    rm "$draft"
  fi
  [ -n "$text" ] || report 1 "$file: after editing, new contents are empty, not writing file." || return
  write_file "$file" "$text"$'\n' && announce "Successfully installed edited file '$file'."
}
