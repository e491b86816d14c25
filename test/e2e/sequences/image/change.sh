#!/bin/sh
# Usage: change.sh 'PLACE...' CHANGE...
#
# Makes each change in each place. A change is "write FILE TEXT OWNER MODE", "remove FILE" or "chmod OWNER MODE".
set -eu

set_access() {
  chown "$2" "$1"
  chmod "$3" "$1"
}

# change PLACE ACTION ARGUMENT...
change() {
  target=$1/$3
  case $2 in
    write)
      if [ -f "$1" ]; then target=$1; else mkdir -p "${target%/*}"; fi
      echo "$4" > "$target"
      set_access "$target" "$5" "$6" ;;
    remove) [ -f "$1" ] || rm -rf "$target" ;;
    chmod) set_access "$1" "$3" "$4" ;;
  esac
}

places=$1
shift
for words in "$@"; do
  for place in $places; do
    # shellcheck disable=SC2086 # a change is several words
    change "$place" $words
  done
done
