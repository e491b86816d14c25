# shellcheck shell=dash
# Usage: restart.sh COMMAND...
#
# Restarts a process that connects a cluster to its host, such as the port forwarder, and meanwhile keeps its inherited
# sockets open. After five early exits in a row, it closes them, so that "coxswain status" reports the failure. Called by
# pkg/cluster/drivers/namespaces/spawn-service.ts.
#
# This is shell because a Node.js process would use fifty times the memory.
failures=0
while [ $failures -lt 5 ]; do
  began=$(date +%s)
  "$@"
  echo "restart: the process exited with code $?"
  if [ $(($(date +%s) - began)) -lt 10 ]; then failures=$((failures + 1)); else failures=0; fi
done
