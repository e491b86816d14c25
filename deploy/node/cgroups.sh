# shellcheck shell=bash
# Functions that create and join cgroups, for cgroup v1 and v2. Paths are relative to the current cgroup namespace.
#
# This is shell because its callers run before Node.js: the scripts that launch and initialize nodes and containers.
# pkg/cluster/host/cgroups.ts freezes and removes cgroups.

in_user_namespace() {
  local count
  read -r _ _ count < /proc/self/uid_map && [ "$count" != 4294967295 ]
}

# A rootless cluster has cgroups only if systemd delegates a subtree. Without them, these functions do nothing.
lacks_cgroups() {
  in_user_namespace && [ ! -w /sys/fs/cgroup/cgroup.procs ] && [ ! -w /sys/fs/cgroup/memory/tasks ]
}

is_unified() { [ -e /sys/fs/cgroup/cgroup.controllers ] && ! lacks_cgroups; }

# Prints the mount point of each hierarchy.
hierarchies() {
  local name
  if lacks_cgroups; then return; fi
  if is_unified; then
    echo /sys/fs/cgroup
    return
  fi
  for name in cpu cpuacct cpuset memory devices freezer blkio pids systemd unified; do
    if [ -d /sys/fs/cgroup/$name ]; then echo /sys/fs/cgroup/$name; fi
  done
}

# enable_controllers DIRECTORY: enables the controllers of a cgroup v2 for its children. Only the kernel's root cgroup
# may have processes while it does so. The processes of any other move to its child "init".
enable_controllers() {
  local pid controller
  if [ -e "$1/cgroup.type" ]; then
    for pid in $(< "$1/cgroup.procs"); do
      mkdir -p "$1/init"
      echo "$pid" > "$1/init/cgroup.procs" || true
    done 2> /dev/null
  fi
  # One at a time, because the kernel may reject some, such as cpu while realtime processes exist.
  for controller in $(< "$1/cgroup.controllers"); do
    case $controller in
      cpuset | cpu | io | memory | pids | hugetlb) echo "+$controller" > "$1/cgroup.subtree_control" || true ;;
    esac
  done 2> /dev/null
}

# make_cgroup PATH
make_cgroup() {
  local name directory directories=() cpuset=/sys/fs/cgroup/cpuset/$1
  if lacks_cgroups; then return; fi
  if is_unified; then
    directory=/sys/fs/cgroup
    for name in ${1//\// }; do
      enable_controllers "$directory"
      directory+=/$name
      mkdir -p "$directory"
    done
    return
  fi
  for directory in $(hierarchies); do directories+=("$directory/$1"); done
  [ ${#directories[@]} = 0 ] || mkdir -p "${directories[@]}"
  # A new v1 cpuset has no CPUs, and accepts no process until it gets its parent's.
  if [ -d "$cpuset" ] && [ -z "$(< "$cpuset/cpuset.cpus")" ]; then
    for name in cpuset.cpus cpuset.mems; do echo "$(< "${cpuset%/*}/$name")" > "$cpuset/$name"; done
    echo 1 > "$cpuset/cgroup.clone_children"
  fi
}

# set_cpu_weight PATH SHARES: SHARES is in the unit of cgroup v1, where one ordinary process has 1024.
set_cpu_weight() {
  local shares_file=/sys/fs/cgroup/cpu/$1/cpu.shares file weight=$(($2 * 100 / 1024))
  if lacks_cgroups; then return; fi
  if [ -e "$shares_file" ]; then
    echo "$2" > "$shares_file"
    return
  fi
  for file in /sys/fs/cgroup/{,unified/}"$1/cpu.weight"; do
    if [ -e "$file" ]; then echo $((weight < 10000 ? weight : 10000)) > "$file"; fi
  done
}

# join_cgroup PATH: moves the current shell into the cgroup.
join_cgroup() {
  local directory
  for directory in $(hierarchies); do echo $BASHPID > "$directory/$1/cgroup.procs"; done
}

# link_cgroups ROOT [TARGET NAME]...: creates the links to v1 controllers that are mounted together, such as
# cpu,cpuacct.
link_cgroups() {
  local root=$1
  shift
  while [ $# -gt 0 ]; do
    ln -s "$1" "$root/sys/fs/cgroup/$2"
    shift 2
  done
}
