# shellcheck shell=bash
# Functions for cgroups: a hierarchy for each controller of v1 with a cgroup2 tree beside them, or one cgroup2 tree that has all controllers.
# Sourced by the scripts of the lab and of Docker nodes.
in_user_namespace() { local count; read -r _ _ count < /proc/self/uid_map && [ "$count" != 4294967295 ]; }
# An ordinary user has cgroups only where systemd has delegated a subtree. Without them, these functions do nothing.
lacks_cgroups() { in_user_namespace && [ ! -w /sys/fs/cgroup/cgroup.procs ] && [ ! -w /sys/fs/cgroup/memory/tasks ]; }
is_unified() { [ -e /sys/fs/cgroup/cgroup.controllers ] && ! lacks_cgroups; }
hierarchies() { # prints their folders
  if lacks_cgroups; then return; fi
  if is_unified; then echo /sys/fs/cgroup; return; fi
  for c in cpu cpuacct cpuset memory devices freezer blkio pids systemd unified; do [ -d /sys/fs/cgroup/$c ] && echo /sys/fs/cgroup/$c; done; true
}
# Lets the children of a cgroup2 folder have its controllers. Only the kernel's own root may do that while it has processes; those of others move to the child "init".
pass_controllers() {
  local pid controller
  if [ -e "$1/cgroup.type" ]; then
    for pid in $(< "$1/cgroup.procs"); do mkdir -p "$1/init"; echo "$pid" > "$1/init/cgroup.procs" || true; done 2> /dev/null
  fi
  # One by one: the kernel refuses some at times, such as cpu beside processes with realtime priority.
  for controller in $(< "$1/cgroup.controllers"); do
    case $controller in cpuset | cpu | io | memory | pids | hugetlb) echo "+$controller" > "$1/cgroup.subtree_control" || true ;; esac
  done 2> /dev/null
}
make_cgroup() {
  local file folder groups=() own=/sys/fs/cgroup/cpuset/$1
  if lacks_cgroups; then return; fi
  if is_unified; then
    folder=/sys/fs/cgroup
    for file in ${1//\// }; do pass_controllers "$folder"; folder+=/$file; mkdir -p "$folder"; done
    return
  fi
  for folder in $(hierarchies); do groups+=("$folder/$1"); done
  [ ${#groups[@]} = 0 ] || mkdir -p "${groups[@]}"
  if [ -d "$own" ] && [ -z "$(< "$own/cpuset.cpus")" ]; then
    for file in cpuset.cpus cpuset.mems; do echo "$(< "${own%/*}/$file")" > "$own/$file"; done
    echo 1 > "$own/cgroup.clone_children"
  fi
}
# Sets the CPU weight of a cgroup relative to its siblings; 1024 is the weight of one normal process. Converted if only cgroup2 has the controller.
weigh_cgroup() {
  local v1=/sys/fs/cgroup/cpu/$1/cpu.shares v2 weight=$(( $2 * 100 / 1024 ))
  if lacks_cgroups; then return; fi
  if [ -e "$v1" ]; then echo "$2" > "$v1"; return; fi
  for v2 in /sys/fs/cgroup/{,unified/}"$1/cpu.weight"; do [ ! -e "$v2" ] || echo $(( weight < 10000 ? weight : 10000 )) > "$v2"; done
}
join_cgroup() { for folder in $(hierarchies); do echo $BASHPID > "$folder/$1/cgroup.procs"; done; }
# Lets every process of a group and of those below it stand still, and returns when all do. What pods have paused themselves stays so after a thaw.
freeze_cgroup() {
  local state v1=/sys/fs/cgroup/freezer/$1/freezer.state silence
  if [ -e "$v1" ]; then echo FROZEN > "$v1"; else echo 1 > "/sys/fs/cgroup/$1/cgroup.freeze"; fi
  exec {silence}<> <(:)
  for _ in {1..1000}; do
    if [ -e "$v1" ]; then state=$(< "$v1"); else state=$(< "/sys/fs/cgroup/$1/cgroup.events"); fi
    if [[ $state = FROZEN || $state = *'frozen 1'* ]]; then exec {silence}<&-; return; fi
    read -r -t 0.005 -u "$silence" || true
  done
  echo 'the processes of the lab do not stand still; see "ps" for some in state D, which wait for a disk' >&2; return 1
}
thaw_cgroup() {
  local v1=/sys/fs/cgroup/freezer/$1/freezer.state
  if [ -e "$v1" ]; then echo THAWED > "$v1"; else echo 0 > "/sys/fs/cgroup/$1/cgroup.freeze"; fi
}
remove_tree() { # remove_tree FOLDER: waits up to 3 s for its processes to end
  for _ in $(seq 1 100); do
    find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
    [ -d "$1" ] || return 0
    sleep 0.03
  done
}
# unshare_in_cgroup PATH FLAG...   Becomes "unshare FLAG..." in a cgroup namespace whose root is this group. A root with processes could not pass its
# controllers on, so with cgroup2 all start in its child "init".
unshare_in_cgroup() {
  local path=$1; shift
  join_cgroup "$path"
  is_unified || exec setsid unshare -C "$@"
  mkdir "/sys/fs/cgroup/$path/init"
  exec setsid unshare -C -- bash -c 'echo $$ > "$0" && exec unshare "$@"' "/sys/fs/cgroup/$path/init/cgroup.procs" "$@"
}
# Whether a process, given as its folder in some /proc, is in the group $2 or below it. Numbers of processes are used again, after a reboot too; names of
# labs' groups are not, so that this tells a lab's processes from everybody else's.
in_cgroup() {
  local path
  while IFS=: read -r _ _ path; do if [[ $path/ == */"$2"/* ]]; then return; fi; done 2> /dev/null < "$1/cgroup"
  return 1
}
lab_group() { local group; read -r group 2> /dev/null < "$1/cgroup" && [[ $group == coxswain-lab.* && $group != */* ]] && echo "$group"; }
# lab_pid ROOT: prints the ID of the lab's first process, and fails if it does not run.
lab_pid() {
  local pid group
  group=$(lab_group "$1") && read -r pid 2> /dev/null < "$1/pid" &&
    { in_cgroup "/proc/$pid" "$group" || is_init "/proc/$pid" "$1"; } && echo "$pid"
}
# is_init PROCESS ROOT: without cgroups, a first process is recognized by its arguments.
is_init() {
  local words; mapfile -d '' words 2> /dev/null < "$1/cmdline" || return
  while [ ${#words[@]} -gt 0 ] && [[ ${words[0]} != */inside.sh ]]; do words=("${words[@]:1}"); done
  [ "${words[1]:-}" = lab ] && [ "${words[2]:-}" -ef "$2" ]
}
# Sets $started to the time at which a process began, in ticks since the boot. Together with its number it names a process for good.
started_at() {
  local line fields
  started=; read -r line 2> /dev/null < "/proc/$1/stat" || return
  read -r -a fields <<< "${line##*) }"
  # shellcheck disable=SC2034 # the result
  started=${fields[19]}
}
end_processes() { # end_processes FOLDER: kills what is in a tree of cgroups
  local pids
  for _ in {1..750}; do
    # 0 is a process that this one cannot see.
    pids=$(find "$1" -name cgroup.procs -exec cat {} + 2> /dev/null | grep -vx 0) || return 0
    kill -KILL $pids 2> /dev/null || true
    sleep 0.02
  done
  echo "these processes of a lab do not end; see \"ps\" for their state: ${pids//$'\n'/ }" >&2; return 1
}
# Removes the cgroups of stopped labs, that is, trees without processes. What is still in the tree $1, if given, is ended: a lab that was interrupted while
# it booted has no other trace. Names with one dot are of earlier releases,
# and could come again after a reboot.
sweep_cgroups() {
  if lacks_cgroups; then return; fi
  for tree in /sys/fs/cgroup/{,*/}coxswain-lab.*; do
    [ -d "$tree" ] || continue
    # Another lab that is starting now has made its groups and not joined them yet; they bear the pid of its lab-up.sh.
    grep -qs lab-up.sh "/proc/${tree##*.}/cmdline" && continue
    if [[ ${tree##*/} == "${1:-}" && $1 == *.*.* ]]; then end_processes "$tree" || return; fi
    if [ "${tree##*/}" = "${1:-}" ] || [ -z "$(find "$tree" -name cgroup.procs -exec cat {} + 2>/dev/null | head -1)" ]; then remove_tree "$tree"; fi
  done
}
