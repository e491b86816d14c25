# shellcheck shell=bash
# Usage: build-in-container.sh STATE_DIRECTORY 'PORT...' COMMAND...
#
# Builds the node image with COMMAND, and moves it to /node.tar, from where the host downloads it.
state_directory=$1 relayed_ports=$2
shift 2
# The relay can start only after the container, and the first download needs it.
for port in $relayed_ports; do
  until (: < "/dev/tcp/127.0.0.1/$port") 2> /dev/null || ((SECONDS > 60)); do sleep 0.1; done
done
"$@" --state-dir="$state_directory" && mv "$state_directory/cache/node.tar" /
