import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { removePath } from '../../host/removal.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { referencedLayerId } from '../../model/state/tree-reference.ts';
import { linkTree } from '../../host/link-tree.ts';
import { snapshotDirectories } from '../shared-layers/layer-store.ts';

/** These directories hold thousands of image files, and none of the runtime's databases. */
const contents = new Set(['snapshots', 'overlay2', 'io.containerd.content.v1.content']);

async function databases(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { withFileTypes: true });
  const below = entries.map(async (entry) => {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) return contents.has(entry.name) ? [] : databases(file);
    return entry.name.endsWith('.db') ? [file] : [];
  });
  return (await Promise.all(below)).flat();
}

/** A seeded root must be kept, because its pods may use images that the template lacks. It pulls missing images. */
export function isSeeded(root: string): boolean {
  return existsSync(root) && existsSync(`${root}.images`);
}

export function markUnseeded(root: string): Promise<void> {
  return rm(`${root}.images`, { force: true });
}

/**
 * Replaces a node's container runtime root with a copy of a template. Layers and blobs are immutable, so they are hard
 * links. Databases are modified in place, so they are copied. `finish` runs before the root counts as seeded.
 */
export async function seedImages(
  template: string,
  root: string,
  digest: string,
  finish?: (root: string) => Promise<void>,
): Promise<void> {
  await markUnseeded(root);
  await removePath(root);
  makeReadableDirectory(path.dirname(root));
  // The files of a layer can belong to other users. Links to layers are so few that a process would take longer.
  const snapshots = snapshotDirectories(template);
  const hasOnlyLinks = snapshots.length > 0 && snapshots.every((snapshot) => referencedLayerId(snapshot) !== undefined);
  if (hasOnlyLinks) await linkTree(template, root);
  else await toolboxFor(root).mustRun(['cp', '-al', template, root]);
  for (const file of await databases(root)) await replaceFile(file, await readFile(file), { mode: 0o600 });
  await finish?.(root);
  await replaceFile(`${root}.images`, digest);
}
