#!/bin/bash
# Usage: readme-commands.sh USER
#
# Follows the README's quick start on a host of readme.sh, and then removes the clone.
#
#   root             Tests while the demo's cluster runs. No stage may be left out.
#   single-id        The same as an ordinary user without subordinate IDs, who cannot start a Docker Engine.
#   subordinate-ids  Tests after "make down", with Ubuntu's umask.
set -euo pipefail
user=$1
fail() { echo "error: $user: $1" >&2; exit 1; }

if [ "$(id -u)" = 0 ]; then
  # The repository belongs to the real host's root.
  git config --system --add safe.directory '*'
  export HOME=/srv/clones/home
  mkdir -m 750 "$HOME"
  if [ "$user" != root ]; then
    /usr/sbin/useradd --home-dir "$HOME" --user-group dev
    if [ "$user" = single-id ]; then truncate --size=0 /etc/subuid /etc/subgid; fi
    chown dev: "$HOME"
    exec setpriv --reuid=dev --regid=dev --clear-groups bash "$0" "$user"
  fi
fi
if [ "$user" = subordinate-ids ]; then umask 002; else umask 022; fi

mkdir "$HOME/my projects"
cd "$HOME/my projects"
git clone --quiet --depth=1 file:///repository coxswain
cd coxswain
# The network is that of the real host, where another cluster may use the default port.
port=$(node -e 'const server = net.createServer().listen(0, () => { console.log(`${server.address().port}`); server.close(); })')

SECONDS=0
make demo PORT="$port" | tee ~/demo.log
demo_seconds=$SECONDS
grep -q '^Response from http://localhost:.*Welcome to nginx' ~/demo.log || fail 'no real container served the page'
if [ "$user" = subordinate-ids ]; then make down; fi

SECONDS=0
make test | tee ~/test.log
echo "$user: make demo took $demo_seconds s, and make test $SECONDS s: $(tail -n 1 ~/test.log)"
left_out=$(sed -n 's/^    the stage //p' ~/test.log | xargs)
if [ "$user" = root ]; then expected=; else expected=docker-smoke; fi
[ "$left_out" = "$expected" ] || fail "these stages were left out: $left_out"

if [ "$user" != subordinate-ids ]; then make down; fi
cd ..
rm -rf coxswain
