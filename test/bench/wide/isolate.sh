#!/bin/bash
# Usage: isolate.sh ADDRESS COMMAND...
#
# Runs a command in the caller's network namespace, which must be a new one without a way out. ADDRESS becomes a local
# address, which stands in for a server on the internet.
set -euo pipefail
# A sandbox has a default route of the type "prohibit", which leads nowhere.
if [ -n "$(ip route show default type unicast)" ]; then
  echo 'error: this needs a network namespace without a default route; use "make bench NAME=wide"' >&2
  exit 1
fi
ip link set lo up
ip address replace "$1/32" dev lo
cd "$(dirname "$(readlink -f "$0")")/../../.."
exec "${@:2}"
