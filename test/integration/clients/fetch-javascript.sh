#!/bin/bash
# Downloads version 1 of the official JavaScript client into .cache/clients (80 MB), unless it is there. It sends its
# requests with another HTTP library than the current version.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
client=@kubernetes/client-node@1.4.0
folder=$PWD/.cache/clients/client-node-1
[ -e "$folder/package-lock.json" ] ||
  npm install --prefix "$folder" --no-audit --no-fund --ignore-scripts --loglevel=error "$client" >/dev/null
