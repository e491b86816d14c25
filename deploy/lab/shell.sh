#!/bin/bash
# shell.sh ROOT NAME   Opens a shell on a machine of the lab, with its kubeconfig if it has one.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")"); . "$here/cgroups.sh"
lab=$(lab_pid "$1") && node=$(node_pid "$1" "$2") || { echo "no machine $2 is up; run \"make up\" (machines: $(cd "$1/nodes" 2>/dev/null && echo *))" >&2; exit 1; }
# Of this machine's environment only what concerns the terminal.
own=(HOME=/var/lib/root "PATH=$(readlink -f "$1/../bin"):$PATH")
for name in TERM TZ LANG LC_ALL; do [ -z "${!name:-}" ] || own+=("$name=${!name}"); done
# kubectl works from the start; a file that is copied to ~/.kube/config goes before.
script='cd; [ ! -e /etc/kubernetes/admin.conf ] || export KUBECONFIG=~/.kube/config:/etc/kubernetes/admin.conf; '
# Scripts want to know how their last command ended. Whoever has typed it knows, and sees no error of "make".
if [ -t 0 ]; then script+='bash -i; exit 0'; else script+='exec bash -i'; fi
exec env -i "${own[@]}" nsenter -t "$lab" -m -n -p -u -i -- nsenter -t "$node" -m -n -p -u -i -- "$here/join.sh" bash -c "$script"
