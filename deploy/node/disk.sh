# shellcheck shell=bash disable=SC2154
# Functions for a node's disk: an overlay over the nodes' root filesystem. Sourced by inside.sh, whose "add" mounts
# below $top. The node's directory is mounted at $disk and the root filesystem at $lower, because a path in an
# overlay's options cannot contain a comma or a colon.
add_overlay() { # add_overlay DIRECTORY LOWER CHANGES [OPTION]: the changes survive a power-off
  local options=lowerdir=$lower$2,upperdir=$disk/$3/upper,workdir=$disk/$3/work
  folders+=("$node/$3"/{upper,work})
  if in_user_namespace; then options+=,userxattr; fi
  add overlay "$1" overlay "$options${4:+,$4}"
}
# Nodes of release 1.36.0 had an overlay over each of the host's file systems, and their own /home and /root when they
# had outbound access. What they wrote there stays where it was.
share_earlier_disks() {
  local changes folder
  for changes in "$node"/disk/%?*/upper; do
    folder=${changes%/upper}; folder=${folder##*/}
    share_earlier "$changes" "${folder//%//}"
  done
  for folder in /home /root; do share_earlier "$node$folder" "$folder"; done
}
share_earlier() { # share_earlier PATH NODE-PATH: without hiding what the node needs
  local entry
  if [ -L "$1" ] || [ ! -e "$1" ] || { [ -d "$1" ] && [ -z "$(ls -A "$1")" ]; }; then return; fi
  case $2 in
    /usr | /usr/local | /var | /opt) for entry in "$1"/*; do share_earlier "$entry" "$2/${entry##*/}"; done ;;
    /usr/bin | /usr/sbin | /usr/lib* | /usr/share | /usr/local/bin | /var/lib | /var/log | /var/run | /opt/cni) ;;
    *) if [ -d "$1" ] || [ -f "$1" ]; then share "$1" "$2" rw; fi ;;
  esac
}
shares=() share_table=() files=()
# share PATH NODE-PATH rw|ro: notes a path for the node. It waits in the node's /run until mount_shares, so that a
# symbolic link on the node's disk cannot redirect it into the host's directories.
share() {
  local source=$1 options=rbind
  if [ "$3" = ro ]; then options+=,ro=recursive; fi
  if [ -d "$source" ]; then options+=,X-mount.mkdir; else files+=("/run/shares/${#shares[@]}"); fi
  share_table+=("$source" "/run/shares/${#shares[@]}" "$options")
  shares+=("$2")
}
stage_shares() {
  local index file
  for file in "${files[@]}"; do mkdir -p "$top${file%/*}"; : > "$top$file"; done
  for ((index = 0; index < ${#share_table[@]}; index += 3)); do
    mount -o "${share_table[index + 2]}" -- "${share_table[index]}" "$top${share_table[index + 1]}"
  done
}
mount_shares() {
  local index target
  for index in "${!shares[@]}"; do
    target=${shares[index]}
    if [ ! -d "/run/shares/$index" ] && [ ! -e "$target" ]; then mkdir -p "${target%/*}/"; : > "$target"; fi
    if [ -e "$target" ]; then mount --move "/run/shares/$index" "$target"
    else mount --mkdir --move "/run/shares/$index" "$target"; fi
  done
}
# Makes what is mounted at $top the root of all processes in this mount namespace; nothing of the old one stays.
enter_disk() { cd "$top" || exit; pivot_root . .; umount -l .; top=; cd /; hash -r; }
