#!/bin/bash
# Usage: step.sh TITLE COMMAND...
#
# Runs a command, shows the elapsed time on a terminal, and prints a summary line if it fails or takes over a second.
# STEP_LOG=FILE redirects the command's output. STEP_BEGAN is the $EPOCHREALTIME at which the step began, if earlier.
# This is shell because it reports the progress of installing and building.
set -uo pipefail
title=$1; shift
# The bash of macOS has no EPOCHREALTIME.
now() { echo "${EPOCHREALTIME:-$(date +%s).000000}"; }
began=${STEP_BEGAN:-$(now)}; began=${began/[.,]/}
tenths() { local time; time=$(now); echo $(( (${time/[.,]/} - began) / 100000 )); }
line() { # line MARK
  local took; took=$(tenths)
  [ "$took" -ge 10 ] || [ "$1" != ok ] || return 0
  printf '  %s %-56s %6s s\n' "$1" "$title" "$((took / 10)).$((took % 10))"
}
watch=
if [ -t 1 ]; then
  (while sleep 1; do printf '\r\033[2K  .. %s: %s s' "$title" $(( $(tenths) / 10 )); done) & watch=$!
fi
if [ -n "${STEP_LOG:-}" ]; then exec 3> "$STEP_LOG" 4>&3; else exec 3>&1 4>&2; fi
"$@" < /dev/null >&3 2>&4; code=$?
if [ -n "$watch" ]; then kill "$watch"; wait "$watch" 2> /dev/null; printf '\r\033[2K'; fi
if [ $code = 0 ]; then line ok; else line '!!'; fi
exit $code
