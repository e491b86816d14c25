#!/bin/bash
# Usage: ordinary-user.sh [HOST...]
#
# Starts a rootless cluster on each test host (see ../README.md), and prints the time until nginx responds on
# localhost. Requires root to create the hosts, and "make package" for all hosts but "clone".
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
cache=$PWD/.cache/hosts packages=${PACKAGES:-$PWD/dist/package}

copy_programs() { # copy_programs FROM TO PROGRAM...: with their libraries
  local from=$1 to=$2 file; shift 2
  for file in "$@" $(chroot "$from" ldd "$@" | grep -o '/[^ ]*lib[^ ]*\.so[^ :]*' | sort -u); do
    mkdir -p "$to${file%/*}"; chroot "$from" cat "$file" > "$to$file"
    chmod "$(chroot "$from" stat -Lc %a "$file")" "$to$file"
  done
}
make_bare_root() { # make_bare_root DEBIAN TO: Node.js with npm, a shell, env for the line "#!", and uidmap
  mkdir -p "$2"/{usr/{bin,lib,lib64,local/lib/node_modules},etc,dev,proc,sys,run,tmp}
  for name in bin lib lib64; do ln -s "usr/$name" "$2/$name"; done
  copy_programs "$1" "$2" /usr/bin/{sh,env,newuidmap,newgidmap}
  # conda-forge's Node.js comes with all libraries but those of glibc.
  mkdir -p "$2"/{opt,usr/local/bin}; cp -a "$1/opt/node" "$2/opt/"
  cp "$1"/usr/lib/*-linux-gnu/lib{m.so.6,dl.so.2,pthread.so.0,rt.so.1} "$2"/usr/lib/*-linux-gnu/
  cp -a "$1/usr/local/lib/node_modules/npm" "$2/usr/local/lib/node_modules/"
  cp -P "$1"/usr/local/bin/{node,npm} "$2/usr/local/bin/"
  echo 'root:x:0:0::/:/bin/sh' > "$2/etc/passwd"; echo 'root:x:0:' > "$2/etc/group"
}

# Downloads the pinned packages of BuildKit for the mock mirror. It writes .complete only if Debian still has them all.
fetch_buildkit() {
  local file
  mkdir -p "$cache/debian"; rm -f "$cache/debian/.complete"
  while read -r _ _ _ file _; do
    [ -e "$cache/debian/${file##*/}" ] ||
      curl -fsS --remove-on-error -o "$cache/debian/${file##*/}" "${DEBIAN_MIRROR:-http://deb.debian.org/debian}/$file" ||
      return 0
  done < <(grep "^buildkit $(dpkg --print-architecture) " deploy/images/packages.list)
  touch "$cache/debian/.complete"
}

# The host's network has only a loopback interface, where first-cluster.ts serves the mock registries.
prepare_mocks() {
  local root=$1 mocks=$1/run/mocks names=(registry-1.docker.io auth.docker.io production.cloudflare.docker.com)
  ip link set lo up; ip address add 203.0.113.10/32 dev lo
  printf '127.0.0.1 localhost\n203.0.113.10 %s\n' "${names[*]}" > "$root/etc/hosts"
  echo 'nameserver 127.0.0.53' > "$root/etc/resolv.conf"
  mkdir -p "$mocks/layout" "$root/etc/ssl/certs"; mount --bind -o ro .coxswain/cache/layout "$mocks/layout"
  mkdir "$mocks/debian"; mount --bind -o ro "$cache/debian" "$mocks/debian"
  cp docs/{installation,images}.md "$mocks/"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mocks -keyout "$mocks/key.pem" \
    -out "$mocks/cert.pem" -addext "subjectAltName=DNS:${names[0]},DNS:${names[1]},DNS:${names[2]}" 2> /dev/null
  cat "$mocks/cert.pem" >> "$root/etc/ssl/certs/ca-certificates.crt"
}

# This host has no Node.js and no Go, so it gets the tests of the Go fixture as a program.
prepare_standalone() { # prepare_standalone ROOT GIVEN
  rm -r "$1"/opt/node "$1"/usr/local/bin/{node,npm,npx} "$1"/usr/local/lib/node_modules
  cp "$packages"/coxswain-linux-*.tar.gz docs/{installation.md,fixtures/coxswain_test.go} test/platforms/hosts/standalone/* "$2"
  (cd "$2" && CGO_ENABLED=0 go test -c -o go-tests ./*_test.go)
}

# Runs in new mount and PID namespaces, so that all mounts and processes end with it.
enter() {
  local host=$1 work=$2 root=$2/root
  mkdir -p "$work"/{root,changes,work,home/dev/given}
  if [ "$host" = bare ]; then make_bare_root "$cache/user" "$work/changes"; mount --bind "$work/changes" "$root"
  else mount -t overlay host -o "lowerdir=$cache/user,upperdir=$work/changes,workdir=$work/work" "$root"; fi
  # What useradd does.
  echo 'dev:x:1000:1000::/home/dev:/bin/sh' >> "$root/etc/passwd"; echo 'dev:x:1000:' >> "$root/etc/group"
  [ "$host" = single-id ] || echo dev:100000:65536 | tee "$root/etc/subuid" > "$root/etc/subgid"
  test/support/bundle.sh test/platforms/hosts/first-cluster.ts --outfile="$work/home/dev/given/first-cluster.cjs"
  if [ "$host" = clone ]; then
    git clone -q --bare --single-branch . "$work/home/dev/given/coxswain.git"; cp -L /etc/resolv.conf "$root/etc/resolv.conf"
  elif [ "$host" = standalone ]; then
    prepare_standalone "$root" "$work/home/dev/given"
  else
    cp "$packages"/coxswain-{[0-9]*,node-*}.tgz "$work/home/dev/given/"
  fi
  chown -R 1000:1000 "$work/home/dev"
  # Not on the overlay, because the nodes' disks are overlays themselves.
  mkdir -p "$root/home"; mount --bind "$work/home" "$root/home"
  mount -t proc proc "$root/proc"; mount --rbind /sys "$root/sys"
  mount -t tmpfs -o mode=755 run "$root/run"; mount -t tmpfs -o mode=1777,nosuid,nodev tmp "$root/tmp"
  if [ "$host" != clone ]; then prepare_mocks "$root"; fi
  # Devices with the permissions that distributions give them.
  mount -t tmpfs -o mode=755 dev "$root/dev"; mkdir "$root"/dev/{net,pts,shm}
  for device in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0 ptmx:5:2 net/tun:10:200; do
    IFS=: read -r name major minor <<< "$device"; mknod -m 666 "$root/dev/$name" c "$major" "$minor"
  done
  mount -t devpts -o newinstance devpts "$root/dev/pts"; mount -t tmpfs shm "$root/dev/shm"
  ln -s /proc/self/fd "$root/dev/fd"; ln -s fd/0 "$root/dev/stdin"; ln -s fd/1 "$root/dev/stdout"; ln -s fd/2 "$root/dev/stderr"
  # A chroot may not create user namespaces. Node.js switches to the user, because the bare host has no tool for that.
  cp "$cache/user/usr/bin/busybox" "$root/run/"; mkdir "$root/run/old"
  cd "$root"; pivot_root . run/old; /run/busybox umount -l /run/old; /run/busybox rm /run/busybox; cd /home/dev
  if [ "$host" = standalone ]; then
    /usr/bin/env -i HOME=/home/dev PATH=/home/dev/.local/bin:/usr/local/bin:/usr/bin:/bin \
      setpriv --reuid=1000 --regid=1000 --clear-groups bash given/install-and-test.sh
    return
  fi
  /usr/bin/env -i HOME=/home/dev PATH=/home/dev/.local/bin:/usr/local/bin:/usr/bin:/bin \
    ${NODE_EXTRA_CA_CERTS:+NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt} CHECKS="${CHECKS:-}" \
    /usr/local/bin/node given/first-cluster.cjs "$host" ${CREATE_FLAGS:-}
}
if [ "${1:-}" = --enter ]; then enter "$2" "$3"; exit; fi

[ "$(id -u)" = 0 ] || { echo 'ordinary-user.sh: creating the hosts needs root' >&2; exit 77; }
[ $# -gt 0 ] || set -- debian clone
mkdir -p "$cache"; work=
trap 'rm -rf --one-file-system "$work"' EXIT; trap 'exit 143' TERM INT
test/platforms/hosts/make-root.sh user "$cache/user" > "$cache/user-root.log" 2>&1 || { tail "$cache/user-root.log" >&2; exit 1; }
for host in "$@"; do
  case $host in
    debian | bare | single-id) network=(--net); fetch_buildkit ;;
    standalone) network=(--net); mkdir -p "$cache/debian" ;;
    # This host needs the npm registry and Debian's mirror. Its cluster is offline.
    clone) network=() ;;
    *) echo "ordinary-user.sh: unknown host $host; choose from debian, bare, single-id, standalone and clone" >&2; exit 2 ;;
  esac
  echo "== $host"; work=$(mktemp -d "$cache/run.XXXXXX")
  unshare --mount --pid --fork --kill-child=SIGKILL "${network[@]}" -- test/platforms/hosts/ordinary-user.sh --enter "$host" "$work"
  rm -rf --one-file-system "$work"
done
