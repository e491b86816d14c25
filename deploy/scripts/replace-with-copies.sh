# shellcheck shell=sh
# Usage: replace-with-copies.sh LAYER...
#
# Replaces each directory with a copy, which keeps only the hard links within that directory.
set -e
for layer; do
  cp --archive -T "$layer" "$layer.new"
  rm -r "$layer"
  mv "$layer.new" "$layer"
done
