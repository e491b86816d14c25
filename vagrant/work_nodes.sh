#!/usr/bin/env bash
# Usage: work_nodes.sh
#
# Joins this VM to the cluster, with the command that lib/join_command.rb has left if the VM has not joined yet.
set -euo pipefail
file=/etc/kubernetes/join-command
if [ -e $file ]; then
  read -ra command <$file
  rm $file
  "${command[@]}" --timeout 30m
fi
