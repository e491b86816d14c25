# shellcheck shell=sh
# Usage: separate-hard-links.sh DIRECTORY...
#
# Gives each file below the directories an inode of its own.
set -e
for directory; do
  mv "$directory" "$directory.linked"
  cp --archive --no-preserve=links -T "$directory.linked" "$directory"
  rm -r "$directory.linked"
done
