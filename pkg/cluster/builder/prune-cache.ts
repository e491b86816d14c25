import { existsSync } from 'node:fs';
import { BuildCache, cacheParts } from './build-cache.ts';
import type { BuildTarget } from './build-target.ts';
import { stopIdleEngine, withEngine } from './engine-client.ts';
import { engineNamesFile } from './engine/engine-names.ts';

/** The engine has hard links to the blobs of the cluster's images, until it learns that those were removed. */
export async function removeFromEngine(
  target: BuildTarget,
  names: readonly string[],
  cacheBytesMax: number,
): Promise<void> {
  const engineNames = engineNamesFile.read(new BuildCache(target.stateDirectory).directory);
  if (names.some((name) => engineNames?.has(name))) {
    await withEngine(target, cacheBytesMax, () => Promise.resolve());
  }
}

/** Removes a cluster's part of the build cache, unless a build is running. Returns whether there was one to remove. */
export async function pruneBuildCache(stateDirectory: string): Promise<boolean> {
  const cache = new BuildCache(stateDirectory);
  // A shell may have the client of `coxswain docker-env` in its PATH.
  const programs = cache.record.dockerEnv === undefined ? cache.entries(cacheParts.programs) : [];
  const parts = [cacheParts.stores, engineNamesFile.name, ...programs];
  if (!parts.some((name) => existsSync(cache.pathOf(name)))) {
    return false;
  }
  return cache.locked(async () => {
    if (!(await stopIdleEngine(cache))) {
      return false;
    }
    await cache.remove([...parts, cacheParts.contexts, cacheParts.uploads]);
    await cache.updateRecord({ contexts: {}, baseImages: {} });
    await cache.repair();
    return true;
  });
}
