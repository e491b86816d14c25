# shellcheck shell=dash
# Usage: await-request.sh COMMAND...
#
# Starts a Node.js process when a message arrives on the IPC channel at descriptor 3, and again if it has exited. That
# message is consumed. Ends when the channel closes. Called by pkg/cluster/drivers/namespaces/spawn-service.ts.
#
# This is shell because a waiting Node.js process would use 13 MB. Node.js leaves the channel in non-blocking mode,
# which BusyBox's shell can read.
while read -r _ <&3; do
  NODE_CHANNEL_FD=3 "$@"
done
