# shellcheck shell=bash
# Usage: describe-layers.sh SNAPSHOT...
#
# Prints a line for each: the number of trees that have links to its files, and a hash that is equal for the trees of
# one layer. Release 2.3.0 copied etc and var/spool, so the inodes there differ.
set -euo pipefail
for snapshot; do
  cd "$snapshot/fs"
  find . -type f -printf '%i %n\n' | awk '
    { names[$1]++; links[$1] = $2 }
    END {
      for (inode in names) if (links[inode] / names[inode] > trees) trees = links[inode] / names[inode]
      printf "%g ", trees
    }'
  find . '(' -type d -o -path './etc/*' -o -path './var/spool/*' ')' -printf '%p\0' -o -printf '%p %i\0' |
    sort --zero-terminated | sha256sum
done
