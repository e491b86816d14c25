#!/bin/bash
# save-disks.sh ROOT COPY   Copies what the machines of a lab keep over a power-off to the new folder COPY, as it is at one moment: every process of the lab
# stands still meanwhile, and goes on when the copy is there, or when this script ends in any other way. Left out are the images and records of containerd.
# Prints for how many milliseconds.
set -euo pipefail
shopt -s extglob nullglob dotglob
root=$1 copy=$2 here=$(cd "${0%/*}" && pwd); . "$here/cgroups.sh"
group=$(lab_group "$root") || { echo 'save-disks: there is no lab' >&2; exit 1; }
mkdir "$copy"; cd "$root/nodes"
# Without cgroups: stops all descendants of a process, parents first, and tells the thawing process their IDs.
stop_tree() {
  local file children child state
  for file in /proc/"$1"/task/*/children; do
    children=(); read -r -a children 2> /dev/null < "$file" || true
    for child in "${children[@]}"; do
      read -r state 2> /dev/null < "/proc/$child/stat" || continue
      # What a pod has stopped itself stays so.
      if [[ ${state##*) } != [TtZX]* ]]; then
        echo "$child" >&"$alive"; kill -STOP "$child" 2> /dev/null || true; is_running=1
      fi
      stop_tree "$child"
    done
  done
}
# A process stops when it next leaves the kernel, and may have started another one by then.
stop_lab() {
  local is_running deadline=$((SECONDS + 30))
  while [ $SECONDS -lt $deadline ]; do is_running=; stop_tree "$1"; [ -n "$is_running" ] || return 0; done
  echo 'save-disks: some processes do not stop; see "ps" for those in state D, which wait for a disk' >&2; return 1
}
has_cgroup=1
if lab=$(lab_pid "$root"); then
  # A delegated cgroup is not at the top of the tree.
  IFS=: read -r _ _ own < "/proc/$lab/cgroup"
  if ! in_cgroup "/proc/$lab" "$group"; then has_cgroup=
  elif in_user_namespace; then group=${own%%/"$group"*}/$group; group=${group#/}; fi
fi
# The pipe closes when this script ends, even by SIGKILL. What waits for that is in a session of its own, which Ctrl+C does not reach.
exec {alive}> >(exec setsid -w bash -c '. "$0"; stopped=$(cat); if [ -n "$2" ]; then thaw_cgroup "$1"; else kill -CONT $(tac <<< "$stopped") 2> /dev/null || true; fi' "$here/cgroups.sh" "$group" "$has_cgroup")
thawing=$! code=0 begun=${EPOCHREALTIME/[.,]/}
if [ -n "$has_cgroup" ]; then freeze_cgroup "$group"; else stop_lab "$lab"; fi
# Addresses of pods that a stopped machine had would never be given back: containerd knows nothing of these pods any more.
folders=(*/{etc,cni,disk/*}/upper */{mnt,srv,home,root,var-log} */etc/!(upper|work) */var-lib/!(containerd?(.images)|cni))
export LC_ALL=C
if ! errors=$(cp --archive --parents --sparse=always --reflink=auto "${folders[@]}" "$copy" 2>&1 {alive}>&-); then
  if [[ $errors == *'File name too long'* ]]; then
    # Pods can write trees that are too deep for cp. The caller extracts this archive.
    rm -rf "$copy"; mkdir "$copy"
    tar --create --file="$copy.tar" --format=posix --sparse --numeric-owner --acls --xattrs --xattrs-include='*' \
      --warning=no-file-ignored "${folders[@]}" {alive}>&- || code=$?
  else echo "$errors" >&2; code=1; fi
fi
exec {alive}>&-
wait "$thawing"
echo $(( (${EPOCHREALTIME/[.,]/} - begun) / 1000 ))
exit "$code"
