#!/bin/sh
# Usage: with-env.sh FILE COMMAND...
#
# Runs a service with the variables that FILE exports, on a node that release 2.3.0 or older booted, and whose
# supervisor still names this script. Other nodes use the directive X-EnvironmentScript.
# shellcheck source=/dev/null
. "$1"
shift
exec "$@"
