#!/bin/sh
# Usage: bundle.sh ENTRY... [ESBUILD-FLAG...]
#
# Bundles a program of the tests as CommonJS, for a place that has neither the sources nor node_modules.
exec "$(dirname "$0")/../../node_modules/.bin/esbuild" --bundle --platform=node --format=cjs --target=node26 \
  --define:import.meta.dirname=__dirname --define:import.meta.filename=__filename --log-level=warning "$@"
