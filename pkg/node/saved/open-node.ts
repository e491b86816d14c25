import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import type { Features } from '../../api/features/features.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import { savedAtFile } from '../../kubelet/contracts/restored-node.ts';
import { errorMessage } from '../../base/errors.ts';
import { OptionError } from '../../base/option-error.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { memberStream } from '../../cluster/saved-files/archive.ts';
import { requireArchitecture } from '../../cluster/saved-files/manifest.ts';
import { imageAliases } from '../../cluster/saved-files/image-aliases.ts';
import type { SavedState } from '../../libraries/saved-state/saved-state.ts';
import { readPart, type NodeFile, type SavedKeys, type SavedPart } from '../../cluster/saved-files/node-file.ts';
import type { SavedNodeImages } from './node-images.ts';
import { expectedOf, type ExpectedWorkloads } from './expected-workloads.ts';
import { relocateObjects, type NodeLocation } from './relocate-objects.ts';
import { unpackObjects } from '../../libraries/saved-state/packed-objects.ts';
import { restoreVolumes } from './restore-volumes.ts';
import { kubeletRoot } from './volume-paths.ts';
import { openSavedFile } from '../../cluster/saved-files/open-saved-file.ts';
import { describeFailure } from '../../cluster/saved-files/saved-file-error.ts';

/** The node on which a cluster is restored. */
export interface RestoreTarget extends NodeLocation, ServiceDependencies {
  readonly node: string;
  /** The features of the API server. */
  readonly features?: Features | undefined;
}

/** Returns a stream of a member, or undefined if it is absent or empty. */
function partOf({ file, parts }: NodeFile, name: SavedPart): Readable | undefined {
  const member = parts.get(name);
  if (member === undefined || member.bytes === 0) return undefined;
  return memberStream(file, member);
}

export interface OpenedNode {
  readonly file: NodeFile;
  readonly keys: SavedKeys;
  /** The objects, adapted to this node. */
  readonly snapshot: MemorySnapshot;
  readonly expected: ExpectedWorkloads;
}

/** Reads the keys and objects. `nowMs` is used for objects that have no creation time. */
export async function readState(
  file: NodeFile,
  nowMs: number,
  features?: Features,
): Promise<{ readonly keys: SavedKeys; readonly state: SavedState }> {
  const [keys, objects] = await Promise.all([readPart(file, 'keys.json'), readPart(file, 'objects.json.gz')]);
  return { keys: JSON.parse(keys.toString()) as SavedKeys, state: unpackObjects(objects, nowMs, true, features) };
}

/** Reads the manifest of a saved cluster. Throws OptionError if this host cannot restore the file. */
export async function openNodeFile(name: string): Promise<NodeFile> {
  try {
    const file = await openSavedFile(name, 'node');
    requireArchitecture(name, file.manifest);
    return file;
  } catch (cause) {
    throw new OptionError(`the saved cluster cannot be opened: ${describeFailure(cause as Error)}`, { cause });
  }
}

/** Reads a saved cluster except for its volumes and images. Throws if it cannot be restored on this node. */
export async function openNode(name: string, target: RestoreTarget): Promise<OpenedNode> {
  const { node, clock, logger } = target;
  const file = await openNodeFile(name);
  const { node: savedNode, leftOut } = file.manifest;
  if (savedNode !== node)
    throw new OptionError(
      `--from: the pods of the saved cluster are on the node ${savedNode}; start with --node-name=${savedNode}`,
    );
  const { keys, state } = await readState(file, clock.nowMs(), target.features).catch((cause: unknown) => {
    throw new OptionError(`the saved cluster cannot be opened: ${name} is damaged`, { cause });
  });
  for (const line of [...leftOut, ...state.leftOut]) logger.warn({ what: line }, 'omitted from the saved cluster');
  return {
    file,
    keys,
    snapshot: relocateObjects(state.snapshot, target),
    expected: expectedOf(state.snapshot),
  };
}

/** Restores the volumes and images. Call this before any pod starts. */
export async function restoreVolumesAndImages(
  { file }: OpenedNode,
  images: SavedNodeImages,
  mountPoints: readonly string[],
): Promise<void> {
  const unpack = async (): Promise<void> => {
    const volumes = partOf(file, 'volumes.tar');
    if (volumes === undefined) return;
    await restoreVolumes(volumes, mountPoints);
    await mkdir(kubeletRoot, { recursive: true });
    await replaceFile(path.join(kubeletRoot, savedAtFile), `${file.manifest.savedAt}\n`);
  };
  const importImages = async (): Promise<void> => {
    await images.start();
    await images.addAliases(imageAliases(file.manifest.builtImages, images.builtIn()));
    const archive = partOf(file, 'images.tar');
    if (archive === undefined) return;
    await images.load(archive).catch((cause: unknown) => {
      throw new Error(`cannot import the images of the saved cluster: ${errorMessage(cause)}`, { cause });
    });
  };
  await Promise.all([unpack(), importImages()]);
}
