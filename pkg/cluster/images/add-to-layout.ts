import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import {
  imageName,
  indexesAnnotation,
  indexesOf,
  layoutImages,
  loadedAnnotation,
  loadedNames,
  nameAnnotation,
  registryDigestAnnotation,
  type LayoutImage,
} from './layout-index.ts';
import { linkOrCopy, OciLayout } from './oci-layout.ts';
import { blobFile, digestOf } from './oci.ts';
import type { ReadOptions, StagedImage } from './read-images.ts';

export interface AddOptions extends Pick<ReadOptions, 'blobs' | 'architecture'> {
  /** What the registries have under the names of the images, as far as that is known. */
  readonly registryDigests: ReadonlyMap<string, string | undefined>;
}

function indexEntry({ name, manifest, indexes }: StagedImage, options: AddOptions): LayoutImage {
  const { architecture, registryDigests } = options;
  const registryDigest = registryDigests.get(name);
  const annotations = {
    [nameAnnotation]: name,
    [loadedAnnotation]: 'true',
    ...(registryDigest !== undefined && { [registryDigestAnnotation]: registryDigest }),
    ...(indexes.length > 0 && { [indexesAnnotation]: indexes.map(({ digest }) => digest).join(',') }),
  };
  return { ...manifest, platform: { architecture, os: 'linux' }, annotations };
}

/** Removes the blobs that only the replaced images used. A build that runs at the same time keeps its new ones. */
async function removeReplaced(layout: OciLayout, replaced: readonly LayoutImage[]): Promise<void> {
  const filesOf = (images: readonly LayoutImage[]): readonly string[] => [
    ...layout.blobsOf(images).map((digest) => blobFile(layout.blobs, digest)),
    ...images.flatMap(indexesOf).map((digest) => blobFile(path.join(layout.directory, 'indexes'), digest)),
  ];
  const used = new Set(filesOf(layoutImages(layout.directory)));
  for (const file of filesOf(replaced)) if (!used.has(file)) await rm(file, { force: true });
}

/** Adds images to the OCI layout that a cluster's registry serves, replacing those of the same names. */
export async function addToLayout(
  directory: string,
  images: readonly StagedImage[],
  options: AddOptions,
): Promise<void> {
  const { blobs } = options;
  const [layout, indexes] = [new OciLayout(directory), path.join(directory, 'indexes')];
  const names = new Set(images.map(({ name }) => name));
  await layout.withLock(async () => {
    const [before, loaded] = [layoutImages(directory), loadedNames(directory)];
    // First, so that an interrupted load never leaves the user's images in a layout that is shared as built-in.
    if (loaded?.size !== 0)
      await replaceFile(path.join(directory, 'loaded'), `${[...new Set([...(loaded ?? []), ...names])].join('\n')}\n`);
    const written = new Set<string>();
    for (const image of images) {
      for (const digest of [image.manifest.digest, ...image.parts])
        await layout.linkBlob(blobFile(blobs, digest), digest);
      if (image.indexes.length > 0) await mkdir(indexes, { recursive: true });
      for (const { digest } of image.indexes) await linkOrCopy(blobFile(blobs, digest), blobFile(indexes, digest));
      // Named by a hash, because team/my/app and team/my_app are different images. Later files win over earlier ones.
      const file = `zz-loaded-${digestOf(image.name).slice(-32)}.json`;
      await layout.writeRef(indexEntry(image, options), file);
      written.add(file);
    }
    await layout.removeRefs((image, file) => !written.has(file) && names.has(imageName(image)));
    const kept = before.filter((image) => !names.has(imageName(image)));
    await layout.writeIndex([...kept, ...images.map((image) => indexEntry(image, options))]);
    await removeReplaced(
      layout,
      before.filter((image) => !kept.includes(image)),
    );
  });
}
