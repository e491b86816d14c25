# shellcheck shell=sh
# Usage: link-tree.sh SOURCE TARGET
#
# Fills TARGET with hard links to the files of SOURCE. All users can read the parent directories that it creates.
set -e
source=$1 target=$2
umask 022
mkdir -p "$target"
cp -alT "$source" "$target"
