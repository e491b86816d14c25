/** Copies the build outputs of a cache as hard links. Both sides replace files, and never write to them. */
import { linkSync } from 'node:fs';
import path from 'node:path';
import { cacheFiles, referenceOnlyNames } from '../model/state/layout.ts';
import { referencedEntry } from '../model/state/tree-reference.ts';
import { linkTree, tryLink } from '../host/link-tree.ts';
import { buildEntries } from '../host/rootfs.ts';

/** Copies the outputs that are not references, and returns the names of those that are. */
async function linkOwnEntries(from: string, to: string): Promise<readonly string[]> {
  const names = (await buildEntries(from, 'all')).filter((name) => name !== cacheFiles.treeStore.name);
  const references = names.filter((name) => referencedEntry(path.join(from, name)) !== undefined);
  await linkTree(from, to, (name) => names.includes(name) && !references.includes(name));
  return references;
}

async function linkReferencedTrees(from: string, to: string, references: readonly string[]): Promise<void> {
  for (const name of references.filter((reference) => !referenceOnlyNames.test(reference))) {
    await linkTree(path.join(from, name), path.join(to, name));
  }
}

/** Creates a cache that has all files itself. */
export async function linkWholeBuild(from: string, to: string): Promise<void> {
  await linkReferencedTrees(from, to, await linkOwnEntries(from, to));
}

/** Creates a cache with the same references. One on another file system could not keep its trees, so it gets copies. */
export async function linkReferringBuild(from: string, to: string): Promise<void> {
  const references = await linkOwnEntries(from, to);
  if (references.length === 0) return;
  const linkEntry = (name: string): boolean => tryLink(path.join(from, name), path.join(to, name));
  if (!linkEntry(cacheFiles.treeStore.name)) return linkReferencedTrees(from, to, references);
  for (const name of references) linkSync(path.join(from, name), path.join(to, name));
}
