/** The commands that move, link and copy unpacked layers. They take the directories of containerd's snapshots. */
import { isDisposable } from '../../../base/files/disposable-files.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { layerStoreOnNode } from './layer-store.ts';

/** `directory` is the operation's first argument, and belongs to the cluster. */
function layersCommand(operation: string, directory: string, ...others: readonly string[]): readonly string[] {
  const command = scriptCommand('layers.sh', [operation, directory, ...others]);
  return isDisposable(directory) ? ['env', 'DISPOSABLE=1', ...command] : command;
}

/** Puts a layer into the store unless it is there, and turns empty snapshots into links to it. */
export function linkLayerCommand(store: string, source: string, targets: readonly string[]): readonly string[] {
  return layersCommand('link', store, layerStoreOnNode, source, ...targets);
}

/** Fills empty snapshots with copies of a layer, and writes them and the layer to the disk. */
export function copyLayerCommand(source: string, targets: readonly string[]): readonly string[] {
  return layersCommand('copy', source, ...targets);
}

/** Replaces the files of built-in layers, which are hard links to the cache, with copies. */
export function copyBuiltInLayersCommand(snapshots: readonly string[]): readonly string[] {
  return scriptCommand('layers.sh', ['copy-built-in', ...snapshots]);
}

/** Replaces a symbolic link with the built-in layer that a blob has. */
export function unpackLayerCommand(snapshot: string, blob: string): readonly string[] {
  return layersCommand('unpack', snapshot, blob);
}

/** Replaces built-in layers, whose files are hard links to the cache, with links to copies in the store. */
export function storeBuiltInLayersCommand(store: string, snapshots: readonly string[]): readonly string[] {
  return layersCommand('store-built-in', store, layerStoreOnNode, ...snapshots);
}

/** Replaces equal layers of stopped nodes with links to one in the store. An interruption leaves them all usable. */
export function mergeLayersCommand(
  store: string,
  method: 'move' | 'copy',
  snapshots: readonly string[],
): readonly string[] {
  return layersCommand('merge', store, layerStoreOnNode, method, ...snapshots);
}
