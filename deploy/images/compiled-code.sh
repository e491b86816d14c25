# shellcheck shell=bash
# Sourced. The build leaves what V8 compiled of each program beside it: that fits one build of node.
compile_again() { # compile_again DIRECTORY: for this machine's node, unless it was that one which compiled the programs in DIRECTORY
  local node name; node=$(node -p '[process.version, process.platform, process.arch].join(" ")')
  [ -e "$1/compile.cjs" ] && [ "$(cat "$1/node-version")" != "$node" ] || return 0
  for name in "$1"/*.cache; do node "$1/compile.cjs" "$(basename "$name" .cache)" > /dev/null || rm -f "$name"; done
  echo "$node" > "$1/node-version"
}
