/**
 * Release 3.0.0 had its tree store in the user's cache, which the user may delete. This gives a cluster its own hard
 * links to the trees there. Without that store, the next boot of a node unpacks its built-in layers from their blobs.
 */
import { readlink, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { cacheFiles, cacheOf } from '../model/state/layout.ts';
import { isLiveReference } from '../model/state/tree-reference.ts';
import { linkTree } from '../host/link-tree.ts';
import { listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { userTreeStore } from '../host/tree-store.ts';
import type { Migration } from './migration.ts';

export const takeTreesOutOfCache: Migration = {
  async migrate({ stateDirectory }) {
    const cache = cacheOf(stateDirectory);
    const storeLink = cacheFiles.treeStore.pathIn(cache);
    const store = await readlink(storeLink).catch(() => undefined);
    if (store === undefined || store === userTreeStore(process.env)) return;

    await rm(cacheFiles.sharedTemplate.pathIn(cache), { force: true });
    const copy = path.join(cache, '.build-tree');
    for (const name of listDirectory(cache)) {
      const reference = path.join(cache, name);
      if (!isLiveReference(reference)) continue;
      await removePath(copy);
      await linkTree(reference, copy);
      // After a kill between these two steps, the next start builds the tree again.
      await rm(reference);
      await rename(copy, reference);
    }
    await rm(storeLink);
  },
};
