#!/bin/bash
# Usage: replace.sh NAME TEXT
#
# Replaces a unit that boot.sh has provided, and restarts its service.
# shellcheck disable=SC2154 # the files of this directory share their variables
. "${0%/*}/state.sh"
. "$scripts/services/install.sh"
. "$scripts/services/adopt.sh"

adopt_former_services
select_unit "$1"
provide_unit "$2"
parse_unit
save_unit
exec "$scripts/tools/systemctl" restart "$1"
