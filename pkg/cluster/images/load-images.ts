/** The parts of a load that do not depend on where the cluster is. */
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { abandonedWorkDirectories, newWorkDirectory, removeWorkDirectory } from './changes/work-directory.ts';
import { engineReferenceOf, inspectEngineImage, withoutPrefix, type ImageSource } from './sources/image-source.ts';
import { fullImageName } from './oci/layout-index.ts';
import { OciLayout } from './oci/oci-layout.ts';
import { formatBytes } from './oci/oci.ts';
import { readImages, type ReadOptions, type StagedImage } from './sources/read-images.ts';
import { Staging, type KnownBlobs } from './sources/staging.ts';

export interface LoadedImage {
  /** The full name, such as docker.io/library/app:1. */
  readonly name: string;
  /** Pods can name the image by this digest. */
  readonly digest: string;
  /** The nodes that had another image under this name. */
  readonly replacedOn: readonly string[];
  /** The image's architecture, if it is not the nodes'. */
  readonly foreignArchitecture?: string;
}

export interface StageOptions extends Pick<ReadOptions, 'architecture' | 'env' | 'signal'> {
  readonly known: KnownBlobs;
  /** Returns the image if the cluster has it under this name and ID. */
  readonly findPresent?: (name: string, id: string) => Promise<StagedImage | undefined>;
  readonly progress: (detail: string) => void;
}

/** Small layers often have the same size, and cost little to read. */
const skippedBytesMin = 4 * 2 ** 20;
const progressStepBytes = 10_000_000;
const temporaryPrefix = 'coxswain-load-';

/** Returns the sizes of those of an image's layers that the cluster has uncompressed. */
function sizesOfKnownLayers({ layers }: KnownBlobs, diffIds: readonly string[]): ReadonlySet<number> {
  const known = layers.filter(({ descriptor }) => diffIds.includes(descriptor.digest));
  return new Set(known.map(({ descriptor }) => descriptor.size ?? 0).filter((size) => size >= skippedBytesMin));
}

async function stageSource(
  directory: string,
  source: ImageSource,
  options: StageOptions,
): Promise<readonly StagedImage[]> {
  const { known, findPresent, env, signal, progress } = options;
  const activity = `reading ${typeof source === 'string' ? withoutPrefix(source) : 'the archive'}`;
  progress(activity);
  const reference = typeof source === 'string' ? engineReferenceOf(source) : undefined;
  const engineImage = reference === undefined ? undefined : await inspectEngineImage(reference, env);
  const name = fullImageName(reference ?? '');
  const present = engineImage && name !== undefined ? await findPresent?.(name, engineImage.id) : undefined;
  if (present !== undefined) return [present];
  let bytes = 0;
  const onBytes = (count: number): void => {
    const step = Math.floor(bytes / progressStepBytes);
    bytes += count;
    if (Math.floor(bytes / progressStepBytes) > step) progress(`${activity} (${formatBytes(bytes)})`);
  };
  const staging = new Staging(directory, { known, onBytes, signal });
  const skippedSizes = sizesOfKnownLayers(known, engineImage?.diffIds ?? []);
  return readImages(source, { ...options, staging, skippedSizes });
}

/**
 * Collects in an OCI layout directory the blobs of all sources that the cluster lacks. An image from an OCI layout or
 * from Docker 25 and later keeps its digest, and every image keeps its ID. Throws ClusterError for an invalid source.
 */
export async function stageImages(
  directory: string,
  sources: readonly ImageSource[],
  options: StageOptions,
): Promise<readonly StagedImage[]> {
  const byName = new Map<string, StagedImage>();
  for (const source of sources) {
    for (const image of await stageSource(directory, source, options)) byName.set(image.name, image);
  }
  return [...byName.values()];
}

/** Stages images in a temporary directory, for a cluster whose files are in containers. */
export async function withStagedImages<T>(
  sources: readonly string[],
  options: StageOptions,
  use: (layout: OciLayout, images: readonly StagedImage[]) => Promise<T>,
): Promise<T> {
  for (const abandoned of abandonedWorkDirectories(tmpdir(), temporaryPrefix)) {
    // It may belong to another user.
    await removeWorkDirectory(abandoned).catch(() => undefined);
  }
  const directory = newWorkDirectory(tmpdir(), temporaryPrefix);
  await mkdir(directory, { mode: 0o700 });
  try {
    return await use(new OciLayout(directory), await stageImages(directory, sources, options));
  } finally {
    await removeWorkDirectory(directory);
  }
}

/** Returns what `coxswain load` prints. */
export function describeLoaded(images: readonly LoadedImage[]): string {
  const lines = images.flatMap(({ name, replacedOn, foreignArchitecture }) => [
    `image: ${name}`,
    ...(foreignArchitecture ? [`  built for ${foreignArchitecture}, so it runs only if the host has an emulator`] : []),
    ...replacedOn.map((node) => `  replaced on ${node}`),
  ]);
  return lines.map((line) => `${line}\n`).join('');
}
