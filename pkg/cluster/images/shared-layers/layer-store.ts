/**
 * The layer store has the unpacked layers that a cluster's nodes share. Each entry is the former directory of a
 * containerd snapshot, and nodes have a symbolic link in its place. README.md has the reasons.
 *
 *   ID/fs     the layer's files
 *   ID/link   the symbolic link. Nodes have hard links to it, so the file system counts the references.
 */
import { lstatSync, readlinkSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { listDirectory } from '../../host/proc.ts';
import { nodeDirectory, sandboxFiles } from '../../model/state/layout.ts';
import { containerdRootOnDisk } from '../../model/state/node-disk.ts';

/** Runs a command that sees the state directory, as root of the nodes. Throws if it fails. */
export type RunAsNodeRoot = (command: readonly string[]) => Promise<unknown>;

/** Where each node mounts the store. */
export const layerStoreOnNode = '/run/shared-layers';
/** The directories of containerd's snapshots, below its root. */
export const snapshotsInRoot = 'io.containerd.snapshotter.v1.overlayfs/snapshots';

/** Returns the path of a sandbox's store. Other users must not reach it, because images have setuid programs. */
export async function provideLayerStore(sandbox: string): Promise<string> {
  const store = sandboxFiles.sharedLayers.pathIn(sandbox);
  await mkdir(store, { recursive: true, mode: 0o700 });
  return store;
}

export function nodeContainerdRoots(sandbox: string): readonly string[] {
  const names = listDirectory(sandboxFiles.nodes.pathIn(sandbox));
  return names.map((name) => path.join(nodeDirectory(sandbox, name), containerdRootOnDisk));
}

export function snapshotDirectories(containerdRoot: string): readonly string[] {
  const snapshots = path.join(containerdRoot, snapshotsInRoot);
  return listDirectory(snapshots).map((name) => path.join(snapshots, name));
}

/** Returns the symbolic link that a snapshot or an entry of the store is or contains. */
function linkPath(entry: string): string {
  return lstatSync(entry, { throwIfNoEntry: false })?.isDirectory() === true ? path.join(entry, 'link') : entry;
}

/** Returns the ID of the shared layer that a snapshot refers to. */
export function sharedLayerId(snapshot: string): string | undefined {
  const target = attempt(() => readlinkSync(linkPath(snapshot)), 'ENOENT', 'EINVAL');
  return target?.match(`^${layerStoreOnNode}/([\\w-]+)$`)?.[1];
}

function referencedIds(sandbox: string): ReadonlySet<string> {
  const templates = [sandboxFiles.builtInTemplate, sandboxFiles.nodeTemplate];
  const templateRoots = templates.map((template) => path.join(template.pathIn(sandbox), 'root'));
  const snapshots = [...templateRoots, ...nodeContainerdRoots(sandbox)].flatMap(snapshotDirectories);
  return new Set(snapshots.flatMap((snapshot) => sharedLayerId(snapshot) ?? []));
}

/** Removes the layers that no node has. It needs no lock, because a new reference is always made from another one. */
export async function removeUnusedLayers(sandbox: string, run: RunAsNodeRoot): Promise<void> {
  const store = sandboxFiles.sharedLayers.pathIn(sandbox);
  const unlinkedIds = listDirectory(store).filter((id) => {
    const link = lstatSync(linkPath(path.join(store, id)), { throwIfNoEntry: false });
    return link === undefined || link.nlink === 1;
  });
  if (unlinkedIds.length === 0) return;
  // A state directory that comes from a backup may have lost its hard links.
  const usedIds = referencedIds(sandbox);
  const unusedLayers = unlinkedIds.filter((id) => !usedIds.has(id)).map((id) => path.join(store, id));
  if (unusedLayers.length > 0) await run(['rm', '-rf', '--one-file-system', '--', ...unusedLayers]);
}
