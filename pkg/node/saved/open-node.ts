/** Opens what a quick node starts from: its state file, or a saved cluster. */
import { createReadStream } from 'node:fs';
import { mkdir, mkdtemp, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import type { Features } from '../../api/features/features.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { isWhiteout, type TarRules } from '../../base/archive/tar-filter.ts';
import { errorMessage } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import { OptionError } from '../../base/option-error.ts';
import { mountPoints } from '../../cluster/host/mount-points.ts';
import { quickStateFile } from '../../cluster/model/config/quick-node.ts';
import { pathOnNode } from '../../cluster/model/state/node-disk.ts';
import type { ClusterManifest } from '../../cluster/saved-files/cluster-file.ts';
import {
  openSavedCluster,
  requireOneQuickNode,
  type SavedCluster,
} from '../../cluster/saved-files/container/saved-cluster.ts';
import { stateEntry } from '../../cluster/saved-files/container/container-disk.ts';
import { decompress, extractDiskFile } from '../../cluster/saved-files/disk-files.ts';
import { imageAliases } from '../../cluster/saved-files/image-aliases.ts';
import { requireArchitecture } from '../../cluster/saved-files/manifest.ts';
import { type NodeFile, readPart, type SavedKeys } from '../../cluster/saved-files/node-file.ts';
import { openSavedFile } from '../../cluster/saved-files/open-saved-file.ts';
import { describeFailure } from '../../cluster/saved-files/saved-file-error.ts';
import { savedAtFile } from '../../kubelet/contracts/restored-node.ts';
import { unpackObjects } from '../../libraries/saved-state/packed-objects.ts';
import type { SavedState } from '../../libraries/saved-state/saved-state.ts';
import { imagesDirectory, type LocalImages } from '../images/local-images.ts';
import { expectedOf, type ExpectedWorkloads } from './expected-workloads.ts';
import { type NodeLocation, relocateObjects } from './relocate-objects.ts';
import { restoreVolumes } from './restore-volumes.ts';
import { isPodData, kubeletRoot, volumePaths } from './volume-paths.ts';

/** The node on which a cluster is restored. */
export interface RestoreTarget extends NodeLocation, ServiceDependencies {
  readonly node: string;
  /** The features of the API server. */
  readonly features?: Features | undefined;
}

/** A saved cluster in a temporary folder. */
interface ExtractedCluster {
  readonly folder: string;
  readonly manifest: ClusterManifest;
}

export interface OpenedNode {
  readonly file: NodeFile;
  readonly keys: SavedKeys;
  /** The objects, adapted to this node. */
  readonly snapshot: MemorySnapshot;
  readonly expected: ExpectedWorkloads;
  /** Absent for a state file, whose volumes and images are on the node already. */
  readonly extracted?: ExtractedCluster;
}

function rejectFile(cause: unknown): never {
  throw new OptionError(`the saved cluster cannot be opened: ${describeFailure(cause as Error)}`, { cause });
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

/** Reads the manifest of a saved cluster or a state file. Throws OptionError if this node cannot restore it. */
export async function openRestorable(name: string): Promise<SavedCluster> {
  try {
    const saved = await openSavedCluster(name);
    requireArchitecture(name, saved.manifest);
    requireOneQuickNode(saved);
    return saved;
  } catch (cause) {
    return rejectFile(cause);
  }
}

/** Throws if the objects cannot be restored on this node. `name` is the file to name in errors. */
export async function openStateFile(stateFile: string, target: RestoreTarget, name = stateFile): Promise<OpenedNode> {
  const { node, clock, logger } = target;
  const file = await openSavedFile(stateFile, 'node').catch(rejectFile);
  const { node: savedNode, leftOut } = file.manifest;
  if (savedNode !== node)
    throw new OptionError(
      `--from: the pods of the saved cluster are on the node ${savedNode}; start with --node-name=${savedNode}`,
    );
  const { keys, state } = await readState(file, clock.nowMs(), target.features).catch((cause: unknown) => {
    throw new OptionError(`the saved cluster cannot be opened: ${name} is damaged`, { cause });
  });
  for (const line of [...leftOut, ...state.leftOut]) logger.warn({ what: line }, 'omitted from the saved cluster');
  return { file, keys, snapshot: relocateObjects(state.snapshot, target), expected: expectedOf(state.snapshot) };
}

/** The names in the archive begin with a directory and the node's name. */
const diskDepth = 2;

async function extractStateFile({ folder, manifest }: ExtractedCluster): Promise<string> {
  const file = path.join(folder, 'disks');
  const parts = new Map([['disks', { name: 'disks', offset: 0, bytes: (await stat(file)).size }]]);
  return extractDiskFile({ file, manifest, parts }, stateEntry, folder);
}

/** Reads the objects of a saved cluster. `restoreVolumesAndImages` restores the rest. */
export async function openSavedNode(name: string, target: RestoreTarget, work = imagesDirectory): Promise<OpenedNode> {
  const { manifest, extract } = await openRestorable(name);
  await mkdir(work, { recursive: true });
  const extracted = { manifest, folder: await mkdtemp(path.join(work, 'restore-')) };
  try {
    await extract(extracted.folder).catch(rejectFile);
    const stateFile = await extractStateFile(extracted).catch(rejectFile);
    return { ...(await openStateFile(stateFile, target, name)), extracted };
  } catch (err) {
    await rm(extracted.folder, { recursive: true, force: true });
    throw err;
  }
}

/** Selects what pods have written on a saved disk, and moves it to its place on the node. */
export function volumeRules({ isContainer = false }: ClusterManifest, objects: MemorySnapshot): TarRules {
  const isWanted = isContainer ? (file: string): boolean => file !== quickStateFile : isPodData(volumePaths(objects));
  return {
    stripComponents: diskDepth,
    includes(entryPath, entry) {
      const file = pathOnNode(entryPath);
      return file !== undefined && !isWhiteout(entry) && isWanted(Buffer.from(file, 'latin1').toString());
    },
    rename: (entryPath) => (pathOnNode(entryPath) ?? entryPath).slice(1),
  };
}

async function unpackVolumes(opened: OpenedNode, { manifest, folder }: ExtractedCluster): Promise<void> {
  const mounts = mountPoints().map((mount) => mount.path);
  const disks = decompress(manifest.compression, createReadStream(path.join(folder, 'disks')));
  await restoreVolumes(disks, mounts, volumeRules(manifest, opened.snapshot));
  await mkdir(kubeletRoot, { recursive: true });
  await replaceFile(path.join(kubeletRoot, savedAtFile), `${manifest.savedAt}\n`);
}

async function importImages({ file, extracted }: OpenedNode, images: LocalImages): Promise<void> {
  await images.start();
  await images.addAliases(imageAliases((extracted ?? file).manifest.builtImages, images.builtIn()));
  if (extracted === undefined) return;
  await images.restore(path.join(extracted.folder, 'images')).catch((cause: unknown) => {
    throw new Error(`cannot import the images of the saved cluster: ${errorMessage(cause)}`, { cause });
  });
}

/** Call this before any pod starts. It removes the temporary files of a saved cluster. */
export async function restoreVolumesAndImages(opened: OpenedNode, images: LocalImages): Promise<void> {
  const { extracted } = opened;
  await Promise.all([extracted && unpackVolumes(opened, extracted), importImages(opened, images)]);
  if (extracted !== undefined) await rm(extracted.folder, { recursive: true, force: true });
}
