#!/bin/sh
# Usage: resume.sh [FREEZER-FILE THAW-VALUE]
#
# Resumes a paused cluster when standard input closes: thaws its cgroup, or else sends SIGCONT to the PIDs that it has
# read, children first. Called by pkg/cluster/saved/pause-sandbox.ts.
#
# This is a separate process because it must act even if Node.js is killed while the cluster is paused.
pids=
while read -r pid; do pids="$pid $pids"; done

if [ $# = 2 ]; then
  echo "$2" > "$1"
else
  for pid in $pids; do kill -CONT "$pid" 2> /dev/null; done
fi
