#!/bin/bash
# newcomer.sh   What a newcomer types, on the host itself; run.sh starts it there. /repository is what is cloned, into FOLDER.
set -euo pipefail
umask 027
mkdir -p "$FOLDER"; cd "$FOLDER"
block() { # block WORDS: the first block of README.md that has these words
  git -C /repository show main:README.md | awk -v words="$1" '/^```/ {if (text ~ words) {printf "%s", text; exit} text = ""; next} {text = text $0 "\n"}' |
    sed -e '/^apt install/d' -e 's|URL-OF-THIS-REPOSITORY coxswain|file:///repository coxswain|' -e 's|^cd coxswain$|&; take_given|'
}
take_given() { # what the checkout has downloaded already, for the host that is quick
  if [ -d /srv/clones/given ]; then mv /srv/clones/given/{node_modules,.cache,.coxswain} .; touch node_modules{,/.package-lock.json}; fi
}
# For this user the repository is another one's. Without HOME there are no settings of one's own.
git config --system --add safe.directory '*'
install=$(block 'make demo') use=$(block 'make status')
set -x
eval "$install"
# The command that it ends with, as pasted.
try=$(make up | sed -n 's/^up in .*; try: //p')
eval "$try"
eval "$use"
{ set +x; } 2> /dev/null
eval "${THEN:-}"
echo "takes $(du -sm . | cut -f1) MB"
# This shell is the first process of the host, and starts none to look.
left=(/proc/[0-9]*)
[ "${left[*]}" = "/proc/$$" ] || { echo "error: \"make down\" left these running: $(cat "${left[@]/%//cmdline}" | tr '\0' ' ')"; exit 1; }
[ ! -e .coxswain/lab ] || { echo 'error: "make down" left .coxswain/lab'; exit 1; }
