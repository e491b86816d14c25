#!/bin/sh
# Usage: serve.sh DIRECTORY
#
# Serves the directory on port 80. As the first process, httpd itself would ignore the stop signal.
set -eu
trap exit TERM
httpd -f -p 80 -h "$1" &
wait
