#!/bin/bash
# Usage: simulate.sh HOME TRAITS COMMAND...
#
# Runs a command on a simulated host, in new mount and network namespaces. HOME is an empty directory that every user
# can reach. In the command, "coxswain" is this checkout's build. TRAITS is a list of the words in the case statement
# below, separated by spaces. KEEP_NETWORK=1 stays in the caller's network namespace. SIMULATED_UID is the user ID
# for the trait "user". Requires root.
set -euo pipefail
[ -n "${KEEP_NETWORK:-}" ] || network=--net
[ "${IN_NAMESPACE:-}" = yes ] || IN_NAMESPACE=yes exec unshare --mount ${network:+"$network"} -- "$0" "$@"
home=$1 traits=$2 here=$(dirname "$(readlink -f "$0")") filters=() user=() variables=()
engine=unix://$home/none.sock uid=${SIMULATED_UID:-4321} programs=/usr/sbin:/usr/bin:/sbin:/bin mask=022
shift 2
ip link set lo up
# The trait home=PATH moves HOME there. The first two names of PATH must be a directory, which is covered.
if [[ $traits =~ home=((/[^/]+/[^/ ]+)[^ ]*) ]]; then
  covered=${BASH_REMATCH[2]} moved=${BASH_REMATCH[1]}
  [[ $covered != /run/* ]] || covered=/run
  mount -t tmpfs -o mode=755,nosuid,nodev cover "$covered"
  mount --mkdir --bind -o nosuid,nodev "$home" "$moved"
  home=$moved
fi
# The checkout and Node.js may be in root's home directory.
mkdir -p "$home"/{package,bin,state}; : > "$home/bin/node"
mount --bind -o ro "$here/../../.." "$home/package"
node=$(readlink -f "$(command -v node)")
mount --bind -o ro "$node" "$home/bin/node"
# Some builds, such as conda-forge's, load their libraries from ../lib.
if compgen -G "${node%/*}/../lib/libnode.so*" > /dev/null; then
  mkdir -p "$home/lib"
  mount --bind -o ro "${node%/*}/../lib" "$home/lib"
fi
# Other commands with the same home may be reading or running these files.
write_if_changed() {
  if [ ! -e "$1" ] || [ "$(cat "$1")" != "$2" ]; then printf '%s\n' "$2" > "$1"; fi
}
wrapper=$(printf '#!/bin/sh\nexec node "%s/package/dist/coxswain/start.cjs" "$@"' "$home")
write_if_changed "$home/bin/coxswain" "$wrapper"
chmod 755 "$home/bin" "$home/bin/coxswain"
replace() { write_if_changed "$home/${1##*/}" "$2"; chmod 644 "$home/${1##*/}"; mount --bind "$home/${1##*/}" "$1"; }

for trait in $traits; do
  case $trait in
    user)
      replace /etc/passwd "$(printf 'root:x:0:0::/root:/bin/sh\ndev:x:%s:4321::%s:/bin/sh' "$uid" "$home")"
      replace /etc/group "$(printf 'root:x:0:\ndev:x:4321:')"
      chown "$uid:4321" "$home" "$home/state"
      user=(setpriv "--reuid=$uid" --regid=4321 --clear-groups) ;;
    subordinate-ids) replace /etc/subuid dev:700000:65536; replace /etc/subgid dev:700000:65536 ;;
    newgrp) user[2]=--regid=4322 ;;
    home=*) ;;
    umask=*) mask=${trait#*=} ;;
    # What systemd and a login give every user of a current distribution.
    login) mount --make-rshared /; ulimit -Sn 1024; chmod 700 "$home"; programs=/usr/bin:/bin ;;
    # Ubuntu gives a program without a profile no capabilities in a new user namespace.
    apparmor) replace /usr/bin/unshare "$(printf '#!/bin/sh\necho "unshare: Operation not permitted" >&2\nexit 1')"
      chmod 755 /usr/bin/unshare ;;
    noexec-tmp) mount -t tmpfs -o mode=1777,nosuid,nodev,noexec tmp /tmp ;;
    # As in WSL 2.
    noatime) for target in /proc /sys; do mount -o remount,bind,noatime $target; done ;;
    # As in an unprivileged container.
    masked-proc) mount --bind -o ro /proc/sys /proc/sys ;;
    noexec-state) mount -t tmpfs -o noexec,mode=777 state "$home/state" ;;
    # Like NFS, an overlay cannot hold the changes of another one.
    overlay-state) mkdir "$home"/{upper,work}; chmod 777 "$home/upper"
      mount -t overlay -o "lowerdir=$home/state,upperdir=$home/upper,workdir=$home/work" state "$home/state" ;;
    macos) engine=$DOCKER_HOST; mount -t tmpfs state "$home/state"
      variables+=("NODE_OPTIONS=--require=$home/package/test/support/as-macos.cjs") ;;
    no-*) filters+=(python3 "$here/deny-calls.py" "$trait") ;;
    *) echo "simulate.sh: unknown trait $trait" >&2; exit 2 ;;
  esac
done
cd "$home"
umask "$mask"
exec "${filters[@]}" "${user[@]}" env -i "HOME=$home" "PATH=$home/bin:$programs" COXSWAIN_OFFLINE=1 \
  "XDG_STATE_HOME=$home/state" "XDG_CACHE_HOME=$home/cache" "DOCKER_HOST=$engine" \
  "${variables[@]}" "$@"
