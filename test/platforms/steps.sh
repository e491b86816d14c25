# shellcheck shell=bash
# Runs and reports the steps of a test in emulated VMs. The caller sets $work to a directory for the log.
passed=0 failed=0

step() { # step TITLE COMMAND...: if it fails, shows its output and skips the remaining steps
  local title=$1 begun=$SECONDS code; shift
  # virtual-machine.sh describes this variable.
  [[ $title = *"${RESUME:-}"* ]] || return 0
  RESUME=
  # This must not be a condition, because bash would then ignore "set -e" in the command.
  set +e; (set -e; "$@") >"${work:?}/step.log" 2>&1; code=$?; set -e
  if [ $code = 0 ]; then printf '  ok %-66s %5d s\n' "$title" $((SECONDS - begun)); passed=$((passed + 1)); return; fi
  printf '  !! %-66s %5d s\n' "$title" $((SECONDS - begun)); failed=1
  tr '\r' '\n' <"$work/step.log" | grep -av 'Progress:' | tail -40; exit 1
}

summarize() { echo "$passed passed, $failed failed"; }

# Waits until the command succeeds, for half an hour.
eventually() { local end=$((SECONDS + 1800)); until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 3; done; }
