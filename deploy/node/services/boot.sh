#!/bin/bash
# Usage: boot.sh NAME...
#
# Starts these services without waiting for them. pkg/systemd/units/boot.ts has saved their settings.
. "${0%/*}/state.sh"

for service in "$@"; do
  select_unit "$service"
  if read_saved_unit && meets_conditions; then launch_supervisor; fi
done
