# shellcheck shell=sh
# Usage: relink-scripts.sh FORMER SCRIPTS
#
# FORMER is the directory of scripts in a mounted installation of release 2.1.0 or older. If a package manager has
# emptied that mount, this replaces it with a link to SCRIPTS.
former=$1 scripts=$2
[ ! -e "$former/supervise.sh" ] || exit 0
umount --lazy "${former%/*/*}"
mkdir -p "${former%/*}" && ln -sfT "$scripts" "$former"
