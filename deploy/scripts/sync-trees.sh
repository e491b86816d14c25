# shellcheck shell=sh
# Usage: sync-trees.sh SECONDS DIRECTORY...
#
# Writes those files and directories of the trees to the disk that have changed since a Unix time. Syncing the file
# system would also wait for whatever other programs have written. Parallel calls share the commits of its journal.
#
# This is shell because only root of the nodes can open all of those files.
set -u
export LC_ALL=C
since=$1
shift
# A file with several names is synced once.
errors=$(find -H "$@" '(' -type d -o -type f ')' -newerct "@$since" -printf '%D:%i %p\0' 2> /dev/null |
  sort --zero-terminated --unique --key=1,1 | cut --zero-terminated --delimiter=' ' --fields=2- |
  xargs --null --no-run-if-empty --max-args=64 --max-procs=64 sync -- 2>&1)
status=$?
# Pods remove files meanwhile, so a file that cannot be opened is not an error.
if echo "$errors" | grep 'error syncing' >&2; then exit 1; fi
# A path beyond 4,096 bytes cannot be opened either.
if echo "$errors" | grep -q 'File name too long'; then exec sync --file-system -- "$@"; fi
case $status in
  # This fails if the first programs of the pipeline cannot run, or cannot reach the trees.
  0 | 123) find -H "$@" -maxdepth 0 -printf '' && sort -z < /dev/null && cut -zf1 < /dev/null ;;
  *) echo "$errors" >&2; exit 1 ;;
esac
