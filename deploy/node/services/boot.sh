#!/bin/bash
# Usage: boot.sh [NAME TEXT]...
#
# Provides these units, as install.sh describes, and starts all enabled units without waiting for them.
# pkg/cluster/drivers/namespaces/services.ts writes the arguments. A broken unit does not keep the node from booting.
# shellcheck disable=SC2154 # the files of this directory share their variables
. "${0%/*}/state.sh"
. "$scripts/services/install.sh"

boot_unit() {
  parse_unit
  [ "${unit[LoadState]}" != not-found ] || return 0
  save_unit
  if [ "${unit[LoadState]}" = masked ]; then
    echo 'was masked when the node booted' > "$state/obstacle"
  elif [ ! -L "$enabled_units/$name.service" ]; then
    echo 'was disabled when the node booted' > "$state/obstacle"
    : > "$state/stopped"
  elif [ "${unit[LoadState]}" = bad-setting ]; then
    echo 'had a bad unit file setting when the node booted' > "$state/obstacle"
  elif meets_conditions; then
    launch_supervisor
  fi
}

mkdir -p "$generated_units"
# This is for "journalctl --boot".
TZ=UTC printf '%(%FT%T)T\n' -1 > /run/systemd/boot-time
while [ $# -gt 0 ]; do
  select_unit "$1"
  provide_unit "$2"
  boot_unit
  # Docker runs its own containerd, so the unit of Debian's package is masked.
  [ "$name" != docker ] || : > "$generated_units/containerd.service"
  shift 2
done
for link in "$enabled_units"/*.service; do
  file=${link##*/}
  select_unit "${file%.service}"
  [ -e "$state/unit" ] || boot_unit
done
exit 0
