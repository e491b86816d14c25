#!/bin/bash
# Usage: run.sh NAME [ARGUMENT...]
#
# Runs a benchmark, after "make build". README.md lists the names and their variables.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
name=${1:-}
shift || true
tsx=(node --import tsx)

case $name in
  costs)
    exec node --no-opt --no-sparkplug --min-semi-space-size=512 --max-semi-space-size=512 --expose-gc \
      --import tsx test/bench/costs/run.ts "$@"
    ;;
  dashboard) exec "${tsx[@]}" test/integration/dashboard/bench.ts ;;
  stalls)
    "${tsx[@]}" test/robustness/limits/stalls.ts
    STALLS=1 npx jest -i test/slow/limits/{etcd,dns,kubelet}.test.ts
    exec "${tsx[@]}" test/bench/apiserver/stalls.ts
    ;;
  images) make --no-print-directory images ;;
  nodes) tsx=(node --max-old-space-size=8192 --import tsx) ;;
  suite | wide) deploy/fetch-clients.sh ;;
  testing) export TESTCONTAINERS_RYUK_DISABLED=true ;;
esac

for main in "test/bench/$name/main.ts" "test/bench/$name.ts"; do
  if [ -f "$main" ]; then exec "${tsx[@]}" "$main" "$@"; fi
done
echo 'usage: make bench NAME=BENCHMARK, with a name from test/bench/README.md' >&2
exit 2
