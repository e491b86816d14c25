#!/bin/bash
# Usage: windows.sh
#
# Runs windows-user.ts with the Windows build of Node.js under Wine. Requires root, dist/, Debian's wine and wine64, and
# micromamba. Wine has no external network.
set -euo pipefail
script=$(readlink -f "$0"); cd "${script%/*}/../../.."
node=$PWD/.cache/hosts/windows-node
export WINEPREFIX=$PWD/.cache/hosts/wine WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml=
if [ "${IN_NETWORK:-}" != yes ]; then
  command -v wine > /dev/null || { echo 'windows.sh: needs Wine; apt-get install wine wine64' >&2; exit 1; }
  [ -e "$node/node.exe" ] || micromamba create -y -q --platform win-64 -p "$node" -c conda-forge nodejs=26
  IN_NETWORK=yes exec unshare --net -- "$script"
fi
ip link set lo up
work=$(mktemp -d /var/tmp/coxswain-windows.XXXXXX)
trap 'wineserver --kill --wait || true; rm -rf "$work"' EXIT; trap 'exit 143' TERM INT
test/support/bundle.sh test/platforms/hosts/windows-user.ts --outfile="$work/user.cjs"
# Node.js needs Windows 10.
[ -e "$WINEPREFIX/.complete" ] || { wine winecfg -v win10; touch "$WINEPREFIX/.complete"; }
# Wine's Node.js cannot use the pipes of Linux, so its output goes through a file.
: > "$work/output"
env -u XDG_STATE_HOME -u XDG_CACHE_HOME -u KUBECONFIG COXSWAIN_OFFLINE=1 \
  wine "$node/node.exe" "$work/user.cjs" < /dev/null &> "$work/output" &
tail --pid=$! -n +1 -f "$work/output"
wait $!
echo 'windows: ok'
