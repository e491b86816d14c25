#!/bin/bash
# Usage: with-emulator.sh QEMU COMMAND...
#
# Runs a command so that the static qemu-user QEMU runs each arm64 program that it starts. The emulator is registered in
# a user namespace, so the host is unchanged. Requires root and Linux 6.7 or later.
set -euo pipefail
if [ "$1" = --inside ]; then
  echo > "$2/unshared"
  cat "$2/mapped"
  mount -t binfmt_misc binfmt /proc/sys/fs/binfmt_misc
  # An ELF header has the machine at offset 18.
  printf ':arm64:M:18:\\xb7\\x00::%s:PF\n' "$3" > /proc/sys/fs/binfmt_misc/register
  exec "${@:4}"
fi
pipes=$(mktemp -d); trap 'rm -rf "$pipes"' EXIT
mkfifo "$pipes"/{unshared,mapped}
unshare --user --mount --keep-caps "$0" --inside "$pipes" "$@" &
cat "$pipes/unshared" > /dev/null
# Only the parent can map all IDs.
for map in uid_map gid_map; do echo '0 0 65536' > "/proc/$!/$map"; done
: > "$pipes/mapped"
wait $!
