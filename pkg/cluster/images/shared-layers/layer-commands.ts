/**
 * The commands that move, link and copy unpacked layers. They are shell, because only root of the nodes can read all of
 * those files. Their arguments are the directories of containerd's snapshots.
 */
import { layerStoreOnNode } from './layer-store.ts';

const functions = `
set -eu

# sync_layers SNAPSHOT...: syncing the whole file system would also wait for whatever else the user has written, so
# small layers are synced file by file.
sync_layers() {
  if [ "$(find "$1" -type d -o -type f | head -n 100 | wc -l)" -lt 100 ]; then
    find "$@" '(' -type d -o -type f ')' -exec sync -- {} +
  else
    sync --file-system "$1"
  fi
}

# move_to_store SNAPSHOT: its path stays valid throughout, and containers that have mounted it notice nothing.
move_to_store() {
  read -r id < /proc/sys/kernel/random/uuid
  ln -sfT "${layerStoreOnNode}/$id" "$1/link"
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
`;

function shellCommand(name: string, script: string, args: readonly string[]): readonly string[] {
  return ['sh', '-c', functions + script, name, ...args];
}

/** deploy/node/copy-layers.sh takes the same lock, and marks the layers that must stay on their node as private. */
const linkScript = `
store=$1 source=$2
shift 2
[ -L "$source" ] || [ -e "$source/private" ] || sync_layers "$source"
{
  flock 9
  [ -L "$source" ] || [ -e "$source/private" ] || move_to_store "$source"
} 9< "\${source%/*}"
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
dirname --zero "$link" "$@" | xargs --null sync "$store"`;

/** Puts a layer into the store unless it is there, and turns empty snapshots into links to it. */
export function linkLayerCommand(store: string, source: string, targets: readonly string[]): readonly string[] {
  return shellCommand('link-layer', linkScript, [store, source, ...targets]);
}

const copyScript = `
source=$1
shift
for target; do cp --archive -T "$source/fs" "$target/fs"; done
sync_layers "$source" "$@"`;

/** Fills empty snapshots with copies of a layer, and writes them and the layer to the disk. */
export function copyLayerCommand(source: string, targets: readonly string[]): readonly string[] {
  return shellCommand('copy-layer', copyScript, [source, ...targets]);
}

/** In a built-in image, each file has one name and the time 0. The cache keeps neither, because it links equal files. */
const storeBuiltInScript = `
store=$1
shift
store_copy() {
  mv "$1/fs" "$1/linked"
  cp --archive --no-preserve=links -T "$1/linked" "$1/fs"
  rm -r "$1/linked"
  find "$1/fs" -exec touch --no-dereference --date=@0 -- {} +
  sync_layers "$1"
  move_to_store "$1"
}
pids=
for snapshot; do
  store_copy "$snapshot" &
  pids="$pids $!"
done
for pid in $pids; do wait "$pid"; done
sync "$store" "\${1%/*}"`;

/** Replaces built-in layers, whose files are hard links to the cache, with links to copies in the store. */
export function storeBuiltInLayersCommand(store: string, snapshots: readonly string[]): readonly string[] {
  return shellCommand('store-built-in-layers', storeBuiltInScript, [store, ...snapshots]);
}

const mergeScript = `
store=$1 method=$2 first=$3
shift 3
if [ "$method" = copy ]; then
  trap 'rm -rf "$first.new"' EXIT
  rm -rf "$first.new"
  cp --archive -T "$first" "$first.new"
  sync_layers "$first.new"
  mv --exchange -T "$first.new" "$first"
fi
move_to_store "$first"
sync "$store"
for snapshot; do replace_with_link "$first" "$snapshot"; done`;

/** Replaces equal layers of stopped nodes with links to one in the store. An interruption leaves them all usable. */
export function mergeLayersCommand(
  store: string,
  method: 'move' | 'copy',
  snapshots: readonly string[],
): readonly string[] {
  return shellCommand('merge-layers', mergeScript, [store, method, ...snapshots]);
}
