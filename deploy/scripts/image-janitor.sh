# shellcheck shell=sh
# Usage: image-janitor.sh DIRECTORY JOURNAL_NAME SOCKET...
#
# Waits for a line from a command that changes images. If the input ends without one, the command was killed. This then
# removes its work directory and its lease on each node, unless the next command can finish the change from its journal.
read -r _ && exit
directory=$1 journal_name=$2
shift 2
[ ! -e "$directory/$journal_name" ] || exit
rm -rf "$directory"
for socket; do
  ctr --address "$socket" --namespace k8s.io leases delete --sync "${directory##*/}"
done
