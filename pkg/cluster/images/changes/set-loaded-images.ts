/** Changes which loaded images the OCI layout of a cluster has. */
import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { blobsOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { isPackagedImage } from '../store/built-in-images.ts';
import {
  imageName,
  indexesAnnotation,
  indexesOf,
  isLoadedImage,
  layoutImages,
  loadedAnnotation,
  loadedNames,
  nameAnnotation,
  withRegistryDigest,
  type LayoutImage,
} from '../oci/layout-index.ts';
import { linkOrCopy, OciLayout } from '../oci/oci-layout.ts';
import { blobFile, digestOf, hostPlatform } from '../oci/oci.ts';

/** Returns the row of a loaded image. `registryDigest` is what its registry has under its name, if that is known. */
export function loadedRow(
  { name, manifest, indexes }: Pick<StoredImage, 'name' | 'manifest' | 'indexes'>,
  registryDigest: string | undefined,
): LayoutImage {
  const annotations: Record<string, string> = { [nameAnnotation]: name, [loadedAnnotation]: 'true' };
  if (indexes.length > 0) annotations[indexesAnnotation] = indexes.map(({ digest }) => digest).join(',');
  return withRegistryDigest({ ...manifest, platform: hostPlatform(), annotations }, registryDigest);
}

/** A hash, because team/my/app and team/my_app are different images. Later files win over earlier ones. */
export const refFileName = (name: string): string => `zz-loaded-${digestOf(name).slice(-32)}.json`;

async function addFiles(layout: OciLayout, row: LayoutImage, stores: BlobStores): Promise<void> {
  const name = imageName(row);
  const indexes = path.join(layout.directory, 'indexes');
  const image = stores.image(row);
  for (const blob of image === undefined ? [row] : blobsOfImage({ ...image, indexes: [] })) {
    await layout.linkBlob(stores.require(blob, name), blob.digest);
  }
  await syncDirectory(layout.blobs);
  for (const digest of indexesOf(row)) {
    await mkdir(indexes, { recursive: true });
    await linkOrCopy(stores.require({ digest }, name), blobFile(indexes, digest));
    await syncDirectory(indexes);
  }
  await layout.writeRef(row, refFileName(name));
}

/** Returns the files of these images. */
function filesOf(layout: OciLayout, images: readonly LayoutImage[]): readonly string[] {
  return [
    ...layout.blobsOf(images).map((digest) => blobFile(layout.blobs, digest)),
    ...images.flatMap(indexesOf).map((digest) => blobFile(path.join(layout.directory, 'indexes'), digest)),
  ];
}

/** Removes the blobs that only `former` images used. A build that runs at the same time keeps its new ones. */
export async function removeUnusedFiles(directory: string, former: readonly LayoutImage[]): Promise<void> {
  const layout = new OciLayout(directory);
  const used = new Set(filesOf(layout, layoutImages(directory)));
  // A manifest goes after its children, so that an interrupted removal can be repeated.
  const manifests = new Set(former.map(({ digest }) => blobFile(layout.blobs, digest)));
  const unused = filesOf(layout, former).filter((file) => !used.has(file));
  for (const file of unused.toSorted((a, b) => Number(manifests.has(a)) - Number(manifests.has(b)))) {
    await rm(file, { force: true });
  }
}

/** The list is never removed or empty, because it keeps other clusters from taking over this layout. */
async function writeLoadedNames(directory: string, change: (names: readonly string[]) => string[]): Promise<void> {
  const current = loadedNames(directory);
  const names = new Set(change([...(current ?? [])]));
  if (names.size === (current?.size ?? 0)) return;
  await replaceFile(path.join(directory, 'loaded'), `${[...names].join('\n') || 'none'}\n`);
}

/**
 * Makes `rows` the loaded images under `names`, and removes the other loaded images of those names. A built-in image
 * stays in the layout, and returns when the image that has replaced it is removed. The caller holds the layout's lock.
 * The change can be repeated after an interruption.
 */
export async function setLoadedImages(
  directory: string,
  names: readonly string[],
  rows: readonly LayoutImage[],
  stores: BlobStores,
): Promise<void> {
  const layout = new OciLayout(directory);
  const newNames = rows.map(imageName);
  const isOutdated = (row: LayoutImage): boolean => {
    const name = imageName(row);
    return names.includes(name) && (isLoadedImage(row) || !isPackagedImage(name));
  };
  // First, so that an interrupted load never leaves the user's images in a layout that is shared as built-in.
  await writeLoadedNames(directory, (current) => [...current, ...newNames]);
  for (const row of rows) await addFiles(layout, row, stores);
  const newFiles = new Set(newNames.map(refFileName));
  await layout.removeRefs((row, file) => !newFiles.has(file) && isOutdated(row));
  await layout.writeIndex([...layoutImages(directory).filter((row) => !isOutdated(row)), ...rows]);
  await writeLoadedNames(directory, (current) =>
    current.filter((name) => newNames.includes(name) || !names.includes(name)),
  );
}
