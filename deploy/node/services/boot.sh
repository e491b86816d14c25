#!/bin/bash
# Usage: boot.sh NAME...
#
# Starts these services without waiting for them. pkg/node/systemd/units/boot.ts has saved their settings.
# shellcheck disable=SC2154 # the files of this directory share their variables
. "${0%/*}/state.sh"

# All jobs exist before the first service looks for those that come before it.
startable=()
for service in "$@"; do
  select_unit "$service"
  if read_saved_unit && meets_conditions; then
    : > "$state/job"
    startable+=("$service")
  fi
done
for service in "${startable[@]}"; do
  select_unit "$service"
  launch_supervisor
done
