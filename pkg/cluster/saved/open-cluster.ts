import { mkdir, readFile, rename, stat } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain, setting } from '../../base/advice.ts';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { savedAtFile } from '../../kubelet/contracts/restored-node.ts';
import { errorCode, errorMessage, isNotFound } from '../../base/errors.ts';
import { extractTar, outputOf } from '../../base/archive/extract-tar.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { TarError } from '../../base/archive/tar-header.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { finishAll } from '../host/in-parallel.ts';
import { makePrivate } from '../host/private-state.ts';
import { runCommand } from '../host/run-command.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { claimDirectories } from '../host/state-directory.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { adoptSavedImages } from '../images/changes/adopt-saved-images.ts';
import { imagePlaces } from '../images/store/cluster-images.ts';
import { clusterSchema, type ClusterManifest } from '../saved-files/cluster-file.ts';
import { parseManifest, requireArchitecture } from '../saved-files/manifest.ts';
import { openSavedCluster, type SavedCluster } from '../saved-files/container/saved-cluster.ts';
import { damaged, SavedFileError } from '../saved-files/saved-file-error.ts';
import { removeInBackground, removePath, requireUnmounted } from '../host/removal.ts';
import { reportFullDisk, requireSpace } from '../model/state/disk-full.ts';
import { sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import { isUsedByHost, pathOnDisk } from '../model/state/node-disk.ts';
import { moveClusterDirectory } from '../saved-files/cluster-directory.ts';
import { pathExists } from '../model/state/stored-file.ts';
import { withKeptCa } from './keep-ca.ts';
import type { ClusterCopy } from './save-cluster.ts';

/** Brings the disks in a directory, which any release may have saved, to the current layout. */
export type MigrateDisks = (nodes: string) => Promise<void>;

interface SavedNodes {
  /** The name to use in errors. */
  readonly name: string;
  readonly manifest: ClusterManifest;
  /** Puts `manifest.json`, `images` and `disks` into an empty directory. */
  readonly provide: (directory: string) => Promise<void>;
  readonly migrate?: MigrateDisks | undefined;
}

/** Reports the SavedFileError of `work` as a ClusterError, which is what the CLI and the library's callers handle. */
function withClusterErrors<T>(work: () => Promise<T>): Promise<T> {
  return work().catch((cause: unknown) => {
    throw cause instanceof SavedFileError ? new ClusterError('bad-file', cause.message, cause.fix, { cause }) : cause;
  });
}

/** Throws unless this release can restore the file on this host. */
function openRestorable(file: string): Promise<SavedCluster> {
  return withClusterErrors(async () => {
    const saved = await openSavedCluster(file);
    requireArchitecture(file, saved.manifest);
    return saved;
  });
}

export async function readManifest(file: string): Promise<ClusterManifest> {
  return (await openRestorable(file)).manifest;
}

/**
 * Throws if a saved cluster would lose data with this Kubernetes version, before any node is created. A short-lived
 * control plane opens the file, so that the commands that manage clusters need not load the API server.
 */
export async function checkSavedVersion(file: string, version: KubernetesVersion, bundle: string): Promise<void> {
  const { kubernetesVersion: saved } = await readManifest(file);
  if (isAtLeast(version, saved)) return;
  const flags = [`--state=${file}`, `--kubernetes-version=${version}`, '--controllers=', '--exit-with-parent'];
  const [program, ...args] = builtInCommand(bundle, ['control-plane', ...flags]);
  const { code, stderr } = await runCommand(program, args, { input: '' });
  if (code === 0) return;
  const lines = stderr
    .trim()
    .split('\n')
    .filter((line) => !line.startsWith('left out: '));
  throw new ClusterError(
    'bad-file',
    `${file}: ${lines.join('\n').replace(/^error: /, '')}`,
    advice`restore the file without ${setting('kubernetes-version')}, as Kubernetes ${saved}`,
  );
}

/** Returns the manifest of the file that a cluster was restored from, if it was. */
export async function openedManifest(root: string): Promise<ClusterManifest | undefined> {
  const file = path.join(sandboxFiles.saved.pathIn(root), 'manifest.json');
  if (!pathExists(file)) return undefined;
  return withClusterErrors(async () => parseManifest(await readFile(file, 'utf8'), file, clusterSchema));
}

/**
 * Creates stopped nodes from a saved cluster; `up` boots them. Returns false, and keeps all changes, if the cluster was
 * already restored from that file. An interrupted restore starts over.
 */
export async function openCluster(
  file: string,
  stateDirectory: string,
  hostPort: number,
  progress: Progress,
  migrate?: MigrateDisks,
): Promise<boolean> {
  const { manifest, extract } = await openRestorable(file);
  const provide = async (saved: string): Promise<void> => {
    await requireSpace(sandboxOf(stateDirectory), (await stat(file)).size + manifest.diskBytes);
    await extract(saved);
  };
  return openSavedNodes({ name: file, manifest, provide, migrate }, stateDirectory, hostPort, progress);
}

/** Like `openCluster`, for the copy of a running cluster. It takes the copy's files. */
export async function openCopy(
  { folder, manifest }: ClusterCopy,
  stateDirectory: string,
  hostPort: number,
  progress: Progress,
): Promise<void> {
  const provide = (saved: string): Promise<void> => moveClusterDirectory(folder, saved);
  await openSavedNodes({ name: folder, manifest, provide }, stateDirectory, hostPort, progress);
}

async function openSavedNodes(
  savedNodes: SavedNodes,
  stateDirectory: string,
  hostPort: number,
  progress: Progress,
): Promise<boolean> {
  const { manifest } = savedNodes;
  const root = sandboxOf(stateDirectory);
  await claimDirectories(stateDirectory, 'sandbox');
  if (sandboxFiles.nodeList.existsIn(root)) {
    if ((await openedManifest(root))?.id === manifest.id) return false;
    throw new ClusterError(
      'boot-failed',
      `there is another cluster in ${stateDirectory}`,
      advice`delete it with ${coxswain('delete')}, or restore the file under another name or ${setting('state-dir')}`,
    );
  }
  // Written first, because it marks the directory as the cluster's.
  await sandboxFiles.hostPort.write(root, hostPort);
  makePrivate(root);
  await progress.phase('saved cluster extracted', () =>
    withClusterErrors(() => reportFullDisk(root, unpack(savedNodes, root))),
  );
  return true;
}

/**
 * Stops the nodes and restores their initial disks. The cluster keeps running until the disks are extracted. The nodes
 * of a cluster that was not restored from a saved cluster get disks with only the CA, and the result is false.
 */
export async function resetDisks(
  root: string,
  halt: () => Promise<void>,
  progress: Progress,
  migrate?: MigrateDisks,
): Promise<boolean> {
  const manifest = await openedManifest(root);
  const nodes = sandboxFiles.nodes.pathIn(root);
  const fresh = `${nodes}.new`;
  const former = `${nodes}.former`;
  requireUnmounted(nodes, fresh, former);
  if (manifest !== undefined)
    await progress.phase('initial disks extracted', () =>
      withClusterErrors(() => unpackDisks(root, manifest, sandboxFiles.saved.pathIn(root), migrate)),
    );
  await halt();
  await adoptSavedImages(imagePlaces(path.dirname(root)));
  // Swap the directories by renaming: after an interruption, a cluster without disks would start as a new one.
  await removePath(former);
  const moveDisksAside = async (): Promise<void> => {
    if (pathExists(nodes)) await rename(nodes, former);
  };
  if (manifest === undefined) {
    await withKeptCa(root, moveDisksAside);
  } else {
    await moveDisksAside();
    await rename(fresh, nodes);
    await sandboxFiles.nodeList.write(root, manifest.nodes);
  }
  await removePath(sandboxFiles.checkpointImages.pathIn(root));
  // Each node has thousands of image files, so they are deleted in the background.
  removeInBackground(former);
  return manifest !== undefined;
}

/** Gives the nodes their disks if a reset was interrupted between its two renames. */
export async function finishReset(root: string): Promise<void> {
  const nodes = sandboxFiles.nodes.pathIn(root);
  if (!pathExists(nodes) && pathExists(`${nodes}.new`) && pathExists(`${nodes}.former`))
    await rename(`${nodes}.new`, nodes);
}

async function unpack({ name, manifest, provide, migrate }: SavedNodes, root: string): Promise<void> {
  const saved = sandboxFiles.saved.pathIn(root);
  const nodes = sandboxFiles.nodes.pathIn(root);
  for (const left of [saved, nodes, `${nodes}.new`]) await removePath(left);
  try {
    await mkdir(saved, { mode: 0o700 });
    await provide(saved);
    await finishAll([unpackDisks(root, manifest, name, migrate), toolboxFor(root).sync(saved)]);
    await adoptSavedImages(imagePlaces(path.dirname(root)));
    await rename(`${nodes}.new`, nodes);
  } catch (err) {
    // A new cluster in this directory must not mistake this file for its initial state.
    await removePath(saved);
    throw err;
  }
  // Written last, because it marks the cluster as existing.
  await sandboxFiles.nodeList.write(root, manifest.nodes);
}

/**
 * The manifest records the disk usage at the time of the save. That can be less than the content size on a file system
 * that compresses data or stores small files in their inodes.
 */
const unpackedBytesMax = (diskBytes: number, packedBytes: number): number =>
  2 * diskBytes + 20 * packedBytes + 16 * 2 ** 20;

/** Extracts the disks of the saved cluster to `nodes.new`. `origin` is the name to use in errors. */
async function unpackDisks(
  root: string,
  manifest: ClusterManifest,
  origin: string,
  migrate?: MigrateDisks,
): Promise<void> {
  const { compression, diskBytes, nodes, savedAt } = manifest;
  const fresh = `${sandboxFiles.nodes.pathIn(root)}.new`;
  const disks = path.join(sandboxFiles.saved.pathIn(root), 'disks');
  await removePath(fresh);
  await requireSpace(root, diskBytes);
  await mkdir(fresh);
  const bytesMax = unpackedBytesMax(diskBytes, (await stat(disks)).size);
  const wrap = (command: readonly string[]): readonly string[] => toolboxFor(root).command(command);
  async function* unpacked(): AsyncGenerator<Buffer> {
    try {
      yield* outputOf(wrap([compression, '-dc', disks]));
    } catch (cause) {
      if (isNotFound(cause))
        throw new ClusterError(
          'missing-program',
          `the file is compressed with ${compression}, which is not installed`,
          `install ${compression}`,
        );
      throw errorCode(cause) === undefined ? new TarError(errorMessage(cause)) : cause;
    }
  }
  try {
    await reportFullDisk(
      root,
      extractTar(unpacked(), fresh, { stripComponents: 1, bytesMax, mustBePlain: isUsedByHost, wrap }),
    );
    for (const { name } of nodes) {
      const kubelet = pathOnDisk(path.join(fresh, name), '/var/lib/kubelet');
      makeReadableDirectory(kubelet);
      await replaceFile(path.join(kubelet, savedAtFile), `${savedAt}\n`);
    }
    await migrate?.(fresh);
    // The disks must be complete before they get the name that nodes boot from.
    await toolboxFor(root).sync(fresh);
  } catch (err) {
    await removePath(fresh);
    throw err instanceof TarError ? damaged(origin, err.message) : err;
  }
}
