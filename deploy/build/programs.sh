#!/bin/bash
# Builds dist/coxswain.cjs and dist/coxswain unless they are up to date. Installs the runtime dependencies first if they
# are missing or older than the lock file. This is shell because it runs before any dependency is installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
if [ -e dist/coxswain.cjs ] && [ -e dist/.release ] && [ "$(< dist/.release)" = "$(node deploy/build/release.mjs)" ]; then
  touch dist/coxswain.cjs
  exit
fi
# npm writes this file last. -nt is also true if it is missing.
if [ package-lock.json -nt node_modules/.package-lock.json ] && ! node deploy/build/has-locked-packages.mjs; then
  if [ -e node_modules/jest ]; then scope=--include=dev; else scope=--omit=dev; fi
  deploy/build/step.sh 'Installing npm packages' sh -c "npm ci $scope --ignore-scripts --loglevel=error > /dev/null"
fi
deploy/build/step.sh 'Building Coxswain' node deploy/build/build.mjs programs
