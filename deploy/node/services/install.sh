# shellcheck shell=bash disable=SC2154 # the files of this directory share their variables
# Puts the units of Coxswain's own services on a node.

# These are copies of the files as they were installed, which tell whether the administrator has edited them.
installed_units=/usr/lib/coxswain/units
# These units have been enabled once, so that "systemctl disable" lasts.
preset_list=/etc/systemd/coxswain-presets

# write_file FILE TEXT
write_file() {
  [ -d "${1%/*}" ] || mkdir -p "${1%/*}"
  printf %s "$2" > "$1"
}

# Installs or updates the unit's files from ../units. Edited files stay. A power cut can leave empty ones.
install_package_files() {
  local source file text previous_text
  for source in "$scripts/units/$name.service" "$scripts/units/$name.service.d"/*.conf; do
    [ -e "$source" ] || continue
    file=${source#"$scripts/units/"}
    text=$(< "$source")
    if [[ -s $package_units/$file && -s $installed_units/$file ]]; then
      previous_text=$(< "$installed_units/$file")
      [[ $previous_text != "$text" && $previous_text == "$(< "$package_units/$file")" ]] || continue
    fi
    write_file "$package_units/$file" "$text"$'\n'
    write_file "$installed_units/$file" "$text"$'\n'
  done
}

link_unit() {
  [ -d "$enabled_units" ] || mkdir -p "$enabled_units"
  ln -sfT "$fragment" "$enabled_units/$name.service"
}

enable_once() {
  [[ ! -e $preset_list || $'\n'$(< $preset_list)$'\n' != *$'\n'"$name"$'\n'* ]] || return 0
  find_unit_files
  link_unit && echo "$name" >> $preset_list
}

# provide_unit TEXT: TEXT has the settings that depend on the host or the cluster. It is a drop-in, which may be empty,
# if ../units has the unit, and otherwise the whole unit.
provide_unit() {
  if [ -e "$scripts/units/$name.service" ]; then
    install_package_files
    [ -z "$1" ] || write_file "$generated_units/$name.service.d/00-coxswain.conf" "$1"
  else
    write_file "$generated_units/$name.service" "$1"
  fi
  enable_once
}
