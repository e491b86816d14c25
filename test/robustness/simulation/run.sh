#!/bin/bash
# Usage: run.sh [FIRST-SEED [COUNT]]
#
# Simulates etcd clusters in virtual time, from a bundle of main.ts.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
test/support/bundle.sh test/robustness/simulation/main.ts --sourcemap=inline --outfile=.cache/sim/main.cjs
exec node --enable-source-maps .cache/sim/main.cjs "${1:-1}" "${2:-1}"
