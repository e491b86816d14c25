# shellcheck shell=bash disable=SC2034,SC2154 # the files of this directory share their variables
# User=, Group= and SupplementaryGroups= of the loaded unit.

# fail_step STEP CODE CAUSE
fail_step() {
  echo "$name.service: Failed at step $1 spawning ${words[0]}: $3"
  exit "$2"
}

# Sets $group_id.
find_group() {
  group_id=$1
  [[ $1 =~ ^[0-9]+$ ]] || IFS=: read -r _ _ group_id _ < <(getent group -- "$1")
  [ -n "$group_id" ] || fail_step GROUP 216 "there is no group $1"
}

# has_ids USER GROUP...: whether $as_user really switches to these IDs.
has_ids() {
  local group actual_groups
  [ "$("${as_user[@]}" id -u)" = "$1" ] || return
  actual_groups=$("${as_user[@]}" id -G)
  for group in "${@:2}"; do [[ " $actual_groups " == *" $group "* ]] || return; done
}

# Sets $as_user to a wrapper command, and adds the user's variables to $assignments. Exits if the node cannot switch.
prepare_identity() {
  local user=${unit[User]:-root} login user_id primary_id home shell group groups group_id group_ids
  as_user=()
  [ -n "${unit[User]}${unit[Group]}${unit[SupplementaryGroups]}" ] || return 0
  IFS=: read -r login _ user_id primary_id _ home shell < <(getent passwd -- "$user")
  if [ -n "$login" ]; then
    assignments=("USER=$login" "LOGNAME=$login" "HOME=$home" "SHELL=$shell" "${assignments[@]}")
    group_ids=$(id -G -- "$login")
  elif [[ $user =~ ^[0-9]+$ ]]; then
    user_id=$user primary_id=$user
  else
    fail_step USER 217 "there is no user $user"
  fi
  # These prefixes run a command as root.
  [[ $prefixes != *[+!]* || $prefixes == *'!!'* ]] || return 0
  find_group "${unit[Group]:-$primary_id}"
  group_ids="$group_id ${group_ids#"$primary_id"}" primary_id=$group_id
  read -r -d '' -a groups <<< "${unit[SupplementaryGroups]}"
  for group in "${groups[@]}"; do
    find_group "$group"
    group_ids+=" $group_id"
  done
  read -r -a groups <<< "$group_ids"
  printf -v group_ids %s, "${groups[@]}"
  as_user=(setpriv "--reuid=$user_id" "--regid=$primary_id" "--groups=${group_ids%,}")
  # On a node with a single ID, every switch succeeds without effect.
  has_ids "$user_id" "${groups[@]}" ||
    fail_step USER 217 'the node lacks these IDs; "coxswain doctor" explains how to get subordinate IDs'
}
