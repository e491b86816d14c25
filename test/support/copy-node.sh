#!/bin/bash
# Usage: copy-node.sh PREFIX
#
# Copies Node.js and npm into PREFIX, for a user who may be unable to reach them, for example in root's home directory.
set -euo pipefail
prefix=$1
node=$(node -p process.execPath)
mkdir -p "$prefix"/{bin,lib/node_modules}
cp "$node" "$prefix/bin/node"
# Some builds, such as conda-forge's, load their libraries from ../lib.
for library in $(ldd "$node" | awk 'index($0, "/bin/../lib/") {print $1}'); do
  cp -L "$(dirname "$node")/../lib/$library" "$prefix/lib/"
done
npm=$(npm exec --offline --call 'printenv npm_execpath')
case $npm in
  # Debian's npm finds its modules only from its own place, which every user can reach.
  /usr/share/*) ln -s "${npm%/bin/*}" "$prefix/lib/node_modules/npm" ;;
  *) cp -RL "${npm%/bin/*}" "$prefix/lib/node_modules/npm" ;;
esac
for name in npm npx; do ln -s "../lib/node_modules/npm/bin/$name-cli.js" "$prefix/bin/$name"; done
chmod -R a+rX "$prefix"
