# shellcheck shell=sh
# Usage: write-file.sh FILE MODE
#
# Atomically replaces a file with the input. This is one script because each further command on a node would be slow.
umask 077
set -e
file=$1 mode=$2
directory=$(dirname "$file")
new=$directory/.new.$$
mkdir -p "$directory"
cat > "$new"
chmod "$mode" "$new"
mv "$new" "$file"
