#!/bin/bash
# Usage: jest-containing.sh TEXT [JEST-FLAG...]
#
# Runs the test files that contain TEXT. Fails if there are none.
set -euo pipefail
matches=$(grep -rlF --include='*.test.ts' "$1" pkg cmd test)
mapfile -t files <<< "$matches"
exec node node_modules/jest/bin/jest.js "${files[@]}" "${@:2}"
