/** Turns the large trees of a build into references to the user's tree store, and finds the references that are lost. */
import { linkSync } from 'node:fs';
import { mkdir, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { cacheFiles, referenceOnlyNames } from '../model/state/layout.ts';
import type { StoredPath } from '../model/state/stored-file.ts';
import { isIntact } from '../model/state/tree-contents.ts';
import { isLiveReference, referencedEntry } from '../model/state/tree-reference.ts';
import { linkTree } from '../host/link-tree.ts';
import { listDirectory, readValue } from '../host/proc.ts';
import { buildEntries } from '../host/rootfs.ts';
import { addTree } from '../host/tree-store.ts';
import {
  hasSharedTemplate,
  storeSharedTemplate,
  type PreparedTemplate,
} from '../images/node-images/shared-template.ts';

/** The outputs that have a list of their contents. */
export const treeNames = /^(rootfs|commands)-|^containerd$/;

/** Returns the references of a cache whose trees are missing or damaged, or that no longer keep them. */
export function lostReferences(cache: string): readonly string[] {
  const template = cacheFiles.sharedTemplate.pathIn(cache);
  const isLost = (file: string): boolean => (file === template ? !hasSharedTemplate(cache) : !isLiveReference(file));
  const files = listDirectory(cache).map((name) => path.join(cache, name));
  return files.filter((file) => referencedEntry(file) !== undefined && isLost(file));
}

/** Removes the lost references, so that their trees count as not built. */
export async function dropLostReferences(cache: string): Promise<void> {
  for (const reference of lostReferences(cache)) await rm(reference);
}

function isInStore(reference: string, store: string): boolean {
  return isLiveReference(reference) && path.dirname(referencedEntry(reference) ?? '') === store;
}

/** Whether a cache refers to a template in this store that has the images that the cache has unpacked. */
export function hasStoredTemplate(cache: string, store: string): boolean {
  const digestIn = (entry: StoredPath): string => readValue(path.join(entry.pathIn(cache), 'digest'));
  const isCurrent = digestIn(cacheFiles.sharedTemplate) === digestIn(cacheFiles.containerd);
  return isCurrent && hasSharedTemplate(cache) && isInStore(cacheFiles.sharedTemplate.pathIn(cache), store);
}

async function storeTree(tree: string, store: string, reference: string): Promise<void> {
  const name = path.basename(tree);
  const target = (entry: string): string => path.join(entry, name);
  const fill = async (entry: string): Promise<void> => {
    await mkdir(entry);
    await linkTree(tree, target(entry));
    if (await isIntact(target(entry))) return;
    throw new ClusterError('bad-file', `${tree} is damaged`, 'run the command again');
  };
  await addTree(store, { label: name, fill, target }, reference);
}

/**
 * Creates a cache with the build of `from`, whose trees are in the store. Without a new template, it gets that of
 * `from`. The caller holds the lock.
 */
export async function storeBuild(
  from: string,
  template: PreparedTemplate | undefined,
  store: string,
  to: string,
): Promise<void> {
  const names = (await buildEntries(from, 'all')).filter((name) => !referenceOnlyNames.test(name));
  await linkTree(from, to, (name) => names.includes(name) && !treeNames.test(name));
  for (const name of names.filter((entry) => treeNames.test(entry))) {
    const tree = path.join(from, name);
    if (isInStore(tree, store)) linkSync(tree, path.join(to, name));
    else await storeTree(tree, store, path.join(to, name));
  }
  if (template === undefined) linkSync(cacheFiles.sharedTemplate.pathIn(from), cacheFiles.sharedTemplate.pathIn(to));
  else await storeSharedTemplate(template, store, to);
  await symlink(store, cacheFiles.treeStore.pathIn(to));
}
