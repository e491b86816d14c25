#!/bin/bash
# Usage: delete-on-exit.sh HOME COMMAND...
#
# Waits for the end of its input, which comes even if the test is killed. It then runs COMMAND, which deletes the
# clusters in HOME, and removes that directory.
set -euo pipefail
cat > /dev/null
# An interrupted "create" holds the cluster's lock while it cleans up.
for _ in 1 2 3 4 5 6; do
  if "${@:2}" > /dev/null; then exec rm -rf "$1"; fi
  sleep 10
done
exit 1
