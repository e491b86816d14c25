# shellcheck shell=bash
# Sourced by the scripts that build images. Reading everything to see that nothing has changed took two seconds of each start.
# seen FILE-OR-DIRECTORY...: a digest of the names, sizes, times and inodes of all files. Equal digests mean files that nobody has written since. The time when
# an inode changed would be too strict: a lab that starts or stops makes and removes links to the programs.
seen() { { find -L "$@" -type f -printf '%p %s %T@ %i\n' 2>&1 || true; } | sha256sum; }
