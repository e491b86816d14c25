import { statSync } from 'node:fs';
import path from 'node:path';
import { listDirectory } from '../host/proc.ts';
import { cacheParts, type BuildCache } from './build-cache.ts';
import { hasContainers, readStorage } from './buildah-storage.ts';
import { planEviction } from './cache-limit.ts';

/** What one build has used. */
export interface BuildUsage {
  /** Whether it has used the image with this ID. */
  readonly usedImage: (id: string) => boolean;
  /** The sizes of trees, by their paths in the cache. */
  readonly treeBytes: ReadonlyMap<string, number>;
  /** The names of the base images that the cluster has served. */
  readonly clusterImages: ReadonlySet<string>;
}

/** Records a build, and forgets the images that are gone. The caller holds the cache's lock. */
export async function recordUsage(cache: BuildCache, usage: BuildUsage, nowMs: number): Promise<void> {
  const { record } = cache;
  const { images } = readStorage(cache.pathOf(cacheParts.storage));
  const names = new Set(images.flatMap((image) => image.names ?? []));
  const usedMsOf = (id: string): number => (usage.usedImage(id) ? nowMs : (record.images[id] ?? nowMs));
  const trees = [...usage.treeBytes].map(([name, bytes]) => [name, { bytes, usedMs: nowMs }] as const);
  await cache.updateRecord({
    images: Object.fromEntries(images.map(({ id }) => [id, usedMsOf(id)])),
    trees: { ...record.trees, ...Object.fromEntries(trees) },
    clusterImages: [...new Set([...record.clusterImages, ...usage.clusterImages])].filter((name) => names.has(name)),
  });
}

/** An upload has no lock, so only its age shows that its command was killed. */
const uploadMsMax = 3_600_000;

export interface TrimOptions {
  readonly bytesMax: number;
  /** The name of the programs that this release uses. */
  readonly version: string;
  /** Runs Buildah, and throws if it fails. */
  readonly buildah: (...args: readonly string[]) => Promise<void>;
}

/** Brings the cache within its limit. The caller holds its lock, and no other build is running. */
export async function trimCache(cache: BuildCache, { bytesMax, version, buildah }: TrimOptions): Promise<void> {
  const storage = cache.pathOf(cacheParts.storage);
  if (hasContainers(storage)) {
    await buildah('rm', '--all');
  }
  const { record } = cache;
  const eviction = planEviction(readStorage(storage), record, bytesMax);
  if (!eviction.emptiesStorage && eviction.images.length > 0) {
    await buildah('rmi', '--force', ...eviction.images).catch((err: unknown) => {
      // Buildah also removes the unused parents of an image, and then fails when it comes to those.
      if (readStorage(storage).images.some(({ id }) => eviction.images[0] === id)) {
        throw err;
      }
    });
  }
  const entriesOf = (part: string): readonly string[] =>
    listDirectory(cache.pathOf(part)).map((name) => path.join(part, name));
  const isAbandoned = (name: string): boolean =>
    (statSync(cache.pathOf(name), { throwIfNoEntry: false })?.ctimeMs ?? 0) < Date.now() - uploadMsMax;
  await cache.remove([
    ...(eviction.emptiesStorage ? [cacheParts.storage, cacheParts.runtime] : []),
    ...eviction.trees,
    ...entriesOf(cacheParts.contexts).filter((name) => record.trees[name] === undefined),
    ...entriesOf(cacheParts.uploads).filter(isAbandoned),
    ...entriesOf(cacheParts.programs).filter((name) => path.basename(name) !== version),
  ]);
}
