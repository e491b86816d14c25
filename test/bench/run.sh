#!/bin/bash
# Usage: run.sh NAME [ARGUMENT...]
#
# Runs a benchmark, after "make build". README.md lists the names and their variables.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
name=${1:-}
shift || true
node=(node)

# The archives have this cache. The benchmarks keep their nodes in .cache.
case $name in startup | suite) XDG_CACHE_HOME=$PWD/.cache deploy/build/train-code-cache.sh ;; esac

case $name in
  costs)
    exec node --no-opt --no-sparkplug --min-semi-space-size=512 --max-semi-space-size=512 --expose-gc \
      test/bench/costs/run.ts "$@"
    ;;
  dashboard) exec "${node[@]}" test/integration/dashboard/bench.ts ;;
  stalls)
    "${node[@]}" test/robustness/limits/stalls.ts
    STALLS=1 npx jest -i test/slow/limits/{etcd,dns,kubelet}.test.ts
    exec "${node[@]}" test/bench/apiserver/stalls.ts
    ;;
  images) make --no-print-directory images ;;
  nodes) node=(node --max-old-space-size=8192) ;;
  suite | wide) deploy/fetch-clients.sh ;;
  testing) export TESTCONTAINERS_RYUK_DISABLED=true ;;
esac

for main in "test/bench/$name/main.ts" "test/bench/$name.ts"; do
  if [ -f "$main" ]; then exec "${node[@]}" "$main" "$@"; fi
done
echo 'usage: make bench NAME=BENCHMARK, with a name from test/bench/README.md' >&2
exit 2
