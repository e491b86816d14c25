#!/bin/bash
# Runs the commands of a new user on a test host. /repository is cloned into $FOLDER.
set -euo pipefail
umask 027
mkdir -p "$FOLDER"; cd "$FOLDER"
block() { # block TEXT: prints the first code block of README.md that contains TEXT
  git -C /repository show main:README.md | awk -v words="$1" '/^```/ {if (text ~ words) {printf "%s", text; exit} text = ""; next} {text = text $0 "\n"}'
}
take_given() { # reuses the checkout's downloads on the host "quick"
  if [ -d /srv/clones/given ]; then mv /srv/clones/given/{node_modules,.cache,.coxswain} .; touch node_modules{,/.package-lock.json}; fi
}
run_other_commands() { # the README's commands after the quick start
  # The home directory is on an overlay, which cannot hold the disks of nodes.
  export PATH=~/.local/bin:$PATH XDG_STATE_HOME=/srv/clones/state
  eval "$(block 'coxswain create dev')"
  coxswain delete dev
  coxswain kind --install ~/.local/bin
  kind get clusters
  mkdir ../project; cd ../project
  block 'beforeAll' > web.test.cjs
  eval "$(block 'install-links')"
  cd ../coxswain
}
# The repository belongs to another user, and without HOME, git has no configuration in which to trust it.
git config --system --add safe.directory '*'
install=$(block 'make demo')
# The network is that of the real host, where another cluster may use the default port.
PORT=$(node -e 'const server = net.createServer().listen(0, () => { console.log(`${server.address().port}`); server.close(); })')
export PORT
set -x
git clone --depth 1 file:///repository coxswain
cd coxswain
take_given
eval "$install"
# Runs the command that the output ends with, as a user would paste it.
try=$(make up | sed -n 's/^Try: //p')
eval "$try"
make status
make stop
make down
unset KUBECONFIG PORT
[ -z "$ALL_COMMANDS" ] || run_other_commands
{ set +x; } 2> /dev/null
eval "${THEN:-}"
echo "takes $(du -sm . | cut -f1) MB"
# This shell is the host's PID 1, and lists processes without starting one.
left=(/proc/[0-9]*)
[ "${left[*]}" = "/proc/$$" ] || { echo "error: \"make down\" left these running: $(cat "${left[@]/%//cmdline}" | tr '\0' ' ')"; exit 1; }
[ ! -e .coxswain/sandbox ] || { echo 'error: "make down" left .coxswain/sandbox'; exit 1; }
