#!/bin/bash
# Tests "make up" on a stock Debian 13, whose systemd mounts only cgroup v2. The guest runs in User Mode Linux, which
# needs no virtualization and has no external network. Requires root, dist/, and the .coxswain/cache of "make up".
#
# SYSTEMD=no boots without systemd. PARTS=scripts tests only a bare node, and PARTS=rootless only a rootless cluster.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
for program in linux.uml debootstrap mkfs.ext4; do
  command -v "$program" > /dev/null || { echo "run.sh: needs $program; apt-get install user-mode-linux debootstrap e2fsprogs" >&2; exit 1; }
done
[ -e .coxswain/cache/containerd/root ] || { echo 'run.sh: needs the images unpacked, as the first "make up" leaves them' >&2; exit 1; }
cache=$PWD/.cache/cgroup2; mkdir -p "$cache"; work=$(mktemp -d "$cache/run.XXXXXX"); guest=
trap '[ -z "$guest" ] || kill -KILL -- "-$guest" 2> /dev/null || true; rm -rf "$work"' EXIT; trap 'exit 143' TERM INT
test/platforms/cgroup2/make-stock.sh "$cache/stock.img" > "$cache/stock.log" 2>&1 || { tail "$cache/stock.log" >&2; exit 1; }

srv=$work/srv; mkdir -p "$srv"/{test,bin,coxswain/.coxswain/cache}
install "$(readlink -f "$(command -v node)")" "$srv/bin/node"
install test/platforms/cgroup2/guest.sh "$srv/test/"
cp -al deploy dist package.json "$srv/coxswain/"
test/support/bundle.sh test/support/sandbox.ts --log-level=error --outfile="$srv/coxswain/dist/sandbox.cjs"
cp -al .coxswain/cache/{layout,containerd,rootfs*} "$srv/coxswain/.coxswain/cache/"
ln -s coxswain/.coxswain/cache "$srv/cache"
mkdir "$srv/dev"; cp -a "$srv/coxswain/.coxswain" "$srv/dev/state"; chown -R 1000:1000 "$srv/dev"
echo "${PARTS:-all}" > "$srv/test/parts"
truncate -s 8G "$work/srv.img"; mkfs.ext4 -q -F -m 0 -d "$srv" "$work/srv.img"; rm -rf "$srv"

case ${SYSTEMD:-yes} in no) init=/usr/local/sbin/plain-init ;; *) init=/sbin/init ;; esac
# Writes to the first disk go to a copy-on-write file. The console must be a pipe, because UML cannot poll a file.
setsid linux.uml mem=4G "ubda=$work/changes,$cache/stock.img" "ubdb=$work/srv.img" root=/dev/ubda rw "init=$init" quiet con=null con0=null,fd:1 \
  "uml_dir=$work/" < /dev/null > >(tee "$work/log") 2>&1 &
guest=$!
wait "$guest" || true; guest=
grep -q '^RESULT ok' "$work/log"
