import { existsSync } from 'node:fs';
import { link, mkdir, readdir, readFile, rm, rmdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode } from '../../base/errors.ts';
import { replaceFile } from '../../base/replace-file.ts';
import {
  imageName,
  indexesAnnotation,
  indexesOf,
  layoutImages,
  loadedAnnotation,
  loadedNames,
  nameAnnotation,
  type LayoutImage,
} from './layout-index.ts';
import { blobFile, childrenOf, digestOf, indexType, parseOciManifest } from './oci.ts';
import type { StagedImage } from './read-images.ts';

/** The lock covers a few small files, so an older one was left by a process that was killed. */
const lockAgeMsMax = 30_000;

async function withLock(layout: string, work: () => Promise<void>): Promise<void> {
  const lock = path.join(layout, '.lock');
  for (;;)
    try {
      await mkdir(lock);
      break;
    } catch (err) {
      if (errorCode(err) !== 'EEXIST') throw err;
      const since = (await stat(lock).catch(() => undefined))?.mtimeMs ?? Date.now();
      if (Math.abs(Date.now() - since) > lockAgeMsMax) await rm(lock, { recursive: true, force: true });
      await delay(20);
    }
  await work().finally(() => rmdir(lock));
}

async function linkBlobs(from: string, to: string, digests: readonly string[]): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const digest of digests)
    if (!existsSync(blobFile(to, digest))) await link(blobFile(from, digest), blobFile(to, digest));
}

function rowOf({ name, manifest, indexes }: StagedImage, architecture: string): LayoutImage {
  const annotations = {
    [nameAnnotation]: name,
    [loadedAnnotation]: 'true',
    ...(indexes.length > 0 && { [indexesAnnotation]: indexes.map(({ digest }) => digest).join(',') }),
  };
  const row = { ...manifest, platform: { architecture, os: 'linux' }, annotations };
  return row;
}

/** Removes the blobs that only the replaced images used. A build that runs at the same time keeps its new ones. */
async function removeReplaced(layout: string, replaced: readonly LayoutImage[]): Promise<void> {
  const blobs = path.join(layout, 'blobs/sha256');
  const filesOf = async (image: LayoutImage): Promise<readonly string[]> => {
    const manifest = parseOciManifest(await readFile(blobFile(blobs, image.digest), 'utf8').catch(() => ''));
    return [
      ...[image, ...childrenOf(manifest ?? {})].map(({ digest }) => blobFile(blobs, digest)),
      ...indexesOf(image).map((digest) => blobFile(path.join(layout, 'indexes'), digest)),
    ];
  };
  const used = new Set((await Promise.all(layoutImages(layout).map(filesOf))).flat());
  for (const file of (await Promise.all(replaced.map(filesOf))).flat())
    if (!used.has(file)) await rm(file, { force: true });
}

/**
 * Adds images to the OCI layout that a cluster's registry serves, replacing those of the same names. `blobs` holds their
 * content, on the same file system. Each image also gets a file in refs/, from which a build writes the index again.
 */
export async function addToLayout(
  layout: string,
  images: readonly StagedImage[],
  { blobs, architecture }: { readonly blobs: string; readonly architecture: string },
): Promise<void> {
  const [refs, names] = [path.join(layout, 'refs'), new Set(images.map(({ name }) => name))];
  await mkdir(refs, { recursive: true });
  await withLock(layout, async () => {
    const [before, loaded] = [layoutImages(layout), loadedNames(layout)];
    // First, so that an interrupted load never leaves the user's images in a layout that is shared as built-in.
    if (loaded?.size !== 0)
      await replaceFile(path.join(layout, 'loaded'), `${[...new Set([...(loaded ?? []), ...names])].join('\n')}\n`);
    const written = new Set<string>();
    for (const image of images) {
      const indexes = image.indexes.map(({ digest }) => digest);
      await linkBlobs(blobs, path.join(layout, 'blobs/sha256'), [image.manifest.digest, ...image.parts]);
      if (indexes.length > 0) await linkBlobs(blobs, path.join(layout, 'indexes'), indexes);
      // Named by a hash, because team/my/app and team/my_app are different images. Later files win over earlier ones.
      const file = `zz-loaded-${digestOf(image.name).slice(-32)}.json`;
      await replaceFile(path.join(refs, file), JSON.stringify(rowOf(image, architecture)), { mode: 0o644 });
      written.add(file);
    }
    for (const file of await readdir(refs)) {
      if (written.has(file) || !file.endsWith('.json')) continue;
      const row = JSON.parse(await readFile(path.join(refs, file), 'utf8')) as LayoutImage;
      if (names.has(imageName(row))) await rm(path.join(refs, file));
    }
    const kept = before.filter((row) => !names.has(imageName(row)));
    const manifests = [...kept, ...images.map((image) => rowOf(image, architecture))];
    const index = JSON.stringify({ schemaVersion: 2, mediaType: indexType, manifests });
    await replaceFile(path.join(layout, 'index.json'), index, { mode: 0o644 });
    await removeReplaced(
      layout,
      before.filter((row) => !kept.includes(row)),
    );
  });
}
