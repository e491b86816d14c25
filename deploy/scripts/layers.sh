# shellcheck shell=sh
# Usage: layers.sh link|copy|copy-built-in|store-built-in|unpack|merge ARGUMENT...
#
# Moves, links and copies unpacked layers. SOURCE, TARGET and SNAPSHOT are directories of containerd's snapshots. STORE
# has the shared layers, and nodes mount it at STORE_ON_NODE. pkg/cluster/images/shared-layers/layer-commands.ts
# describes each operation.
#
# This is shell because only root of the nodes can read all of those files.
set -eu

# sync_layers SNAPSHOT...: as in sync-trees.sh. The caller sets DISPOSABLE for a temporary cluster.
sync_layers() {
  [ -z "${DISPOSABLE:-}" ] || return 0
  find "$@" '(' -type d -o -type f ')' -print0 | xargs --null --max-args=64 --max-procs=64 sync --
}

# move_to_store SNAPSHOT: its path stays valid throughout, and containers that have mounted it notice nothing.
move_to_store() {
  read -r id < /proc/sys/kernel/random/uuid
  ln -sfT "$store_on_node/$id" "$1/link"
  ln -PT "$1/link" "$store/$id"
  mv --exchange -T "$1" "$store/$id"
}

# replace_with_link LINK SNAPSHOT: containerd must not be running, because it removes the entries that it does not know.
replace_with_link() {
  rm -rf "$2.new"
  ln -PT "$1" "$2.new"
  mv --exchange -T "$2.new" "$2"
  rm -rf "$2.new"
}

# link_layer STORE STORE_ON_NODE SOURCE TARGET...: deploy/node/copy-layers.sh takes the same lock, and marks the layers
# that must stay on their node as private.
link_layer() {
  store=$1 store_on_node=$2 source=$3
  shift 3
  [ -L "$source" ] || [ -e "$source/private" ] || sync_layers "$source"
  {
    flock 9
    [ -L "$source" ] || [ -e "$source/private" ] || move_to_store "$source"
  } 9< "${source%/*}"
  if [ -L "$source" ]; then
    link=$source
  elif [ -L "$source/link" ]; then
    link=$source/link
  else
    link=$1
    shift
    cp --archive -T "$source/fs" "$link/fs"
    sync_layers "$link"
    move_to_store "$link"
  fi
  for target; do
    rm -r "$target"
    ln -PT "$link" "$target"
  done
  [ -n "${DISPOSABLE:-}" ] || dirname --zero "$link" "$@" | xargs --null sync "$store"
}

# copy_layer SOURCE TARGET...
copy_layer() {
  source=$1
  shift
  for target; do cp --archive -T "$source/fs" "$target/fs"; done
  sync_layers "$source" "$@"
}

# separate_files SNAPSHOT: in a built-in image, each file has one name and the time 0. The cache keeps neither, because
# it links equal files.
separate_files() {
  mv "$1/fs" "$1/linked"
  cp --archive --no-preserve=links -T "$1/linked" "$1/fs"
  rm -r "$1/linked"
  find "$1/fs" -exec touch --no-dereference --date=@0 -- {} +
}

# copy_built_in_layers SNAPSHOT...
copy_built_in_layers() {
  pids=
  for snapshot; do
    separate_files "$snapshot" &
    pids="$pids $!"
  done
  for pid in $pids; do wait "$pid"; done
}

# store_built_in_layers STORE STORE_ON_NODE SNAPSHOT...
store_built_in_layers() {
  store=$1 store_on_node=$2
  shift 2
  copy_built_in_layers "$@"
  sync_layers "$@"
  for snapshot; do move_to_store "$snapshot"; done
  [ -n "${DISPOSABLE:-}" ] || sync "$store" "${1%/*}"
}

# unpack_layer SNAPSHOT BLOB: a built-in layer deletes no file of another, so tar gives the same result as containerd.
unpack_layer() {
  fresh=${1%/*/*}/unpacked-layer
  rm -rf "$fresh"
  mkdir -m 700 "$fresh"
  mkdir -m 755 "$fresh/fs"
  tar --extract --preserve-permissions --numeric-owner --file="$2" --directory="$fresh/fs"
  sync_layers "$fresh"
  mv --exchange -T "$fresh" "$1"
  rm "$fresh"
}

# merge_layers STORE STORE_ON_NODE move|copy SNAPSHOT...
merge_layers() {
  store=$1 store_on_node=$2 method=$3 first=$4
  shift 4
  if [ "$method" = copy ]; then
    trap 'rm -rf "$first.new"' EXIT
    rm -rf "$first.new"
    cp --archive -T "$first" "$first.new"
    sync_layers "$first.new"
    mv --exchange -T "$first.new" "$first"
  fi
  move_to_store "$first"
  sync "$store"
  for snapshot; do replace_with_link "$first" "$snapshot"; done
}

operation=$1
shift
case $operation in
  link) link_layer "$@" ;;
  copy) copy_layer "$@" ;;
  copy-built-in) copy_built_in_layers "$@" ;;
  unpack) unpack_layer "$@" ;;
  store-built-in) store_built_in_layers "$@" ;;
  merge) merge_layers "$@" ;;
  *) echo "unknown operation: $operation" >&2; exit 2 ;;
esac
