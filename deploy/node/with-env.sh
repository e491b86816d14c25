#!/bin/sh
# Usage: with-env.sh FILE COMMAND...
#
# Runs a service with the variables that FILE exports, like systemd's EnvironmentFile. They include a key, which must
# not appear on a command line. This is shell because it replaces itself with the service, which Node.js cannot do.
# shellcheck source=/dev/null
. "$1"
shift
exec "$@"
