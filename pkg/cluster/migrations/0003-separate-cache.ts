/** If a cluster's cache was a symbolic link, release 2.4.0 and older gave its forks that link, and so the same cache. */
import { cacheOf, sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import { isSharedLink } from '../host/state-directory.ts';
import { cloneCache } from '../drivers/namespaces/backend/clone-cache.ts';
import type { Migration } from './migration.ts';

export const separateCache: Migration = {
  async migrate({ stateDirectory }) {
    const cache = cacheOf(stateDirectory);
    const isCopy = sandboxFiles.saved.existsIn(sandboxOf(stateDirectory));
    if (isCopy && isSharedLink(cache)) await cloneCache(stateDirectory, cache);
  },
};
