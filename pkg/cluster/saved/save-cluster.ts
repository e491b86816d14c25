import { randomUUID } from 'node:crypto';
import { mkdir, open, stat } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { currentRootfs } from '../host/rootfs.ts';
import type { HostMount } from '../model/config/cluster-settings.ts';
import { hostnameOfNode, isControlPlane, type NodeSpec } from '../model/contracts/topology.ts';
import { imagePlaces } from '../images/store/cluster-images.ts';
import type { ImageUser } from '../images/retention/image-users.ts';
import { imageName, type LayoutImage } from '../images/oci/layout-index.ts';
import { filesOfBoot } from './host-files.ts';
import { copyMountedVolumes } from './mounted-volumes.ts';
import { packDisks, type PackedDisks } from './pack-disks.ts';
import { whilePaused } from './pause-sandbox.ts';
import { saveImages } from '../images/store/images-to-save.ts';
import { listedImages } from '../images/ctr-tables.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { writeManifest } from '../saved-files/cluster-directory.ts';
import { formatVersion, type ClusterManifest } from '../saved-files/cluster-file.ts';
import { removePath } from '../host/removal.ts';
import { reportFullDisk } from '../model/state/disk-full.ts';
import { sandboxFiles, cacheOf } from '../model/state/layout.ts';
import { sandboxPathsOf } from '../host/sandbox-process.ts';

/** A point-in-time copy of a cluster: a directory with `manifest.json`, `images` and the compressed `disks`. */
export interface ClusterCopy {
  readonly folder: string;
  readonly manifest: ClusterManifest;
  /** How long the cluster was paused. */
  readonly pausedMs: number;
}

/** The settings of a running cluster that its saved file depends on. */
export interface SavedSettings {
  readonly kubernetesVersion: KubernetesVersion;
  readonly fastTimers?: boolean;
  /** The flags of a quick cluster. */
  readonly quick: readonly string[] | undefined;
  readonly createdWith: ClusterManifest['settings'];
  /** The copy includes the volumes in these mounts. */
  readonly mounts: readonly HostMount[];
  /** How many bytes to leave free at the start of the file `disks`. */
  readonly disksOffset: number;
}

/**
 * The cluster is paused during the compression, so the level is low. Several etcd members have the same entries, and a
 * window that spans all of them stores the entries once.
 */
function compressorCommand(nodes: readonly ClusterNode[]): string {
  return nodes.filter(isControlPlane).length > 1 ? 'zstd -q -T0 -1 --long=27' : 'zstd -q -T0 -1';
}

/** Writes the disks, as they are at one instant, to the file `disks` in `folder`. */
async function packPausedDisks(
  stateDirectory: string,
  nodes: readonly ClusterNode[],
  folder: string,
  { mounts, disksOffset }: SavedSettings,
): Promise<PackedDisks & Pick<ClusterCopy, 'pausedMs'>> {
  const { root, scripts } = sandboxPathsOf(stateDirectory);
  const nodeNames = nodes.map(({ name }) => name);
  const scratch = path.join(folder, 'scratch');
  await mkdir(scratch);
  const handle = await open(path.join(folder, 'disks'), 'wx', 0o600);
  try {
    await handle.writeFile(Buffer.alloc(disksOffset));
    const startMs = performance.now();
    const packed = await whilePaused({ root, scripts }, async () => {
      const replaced = { directory: scratch, paths: await copyMountedVolumes(mounts, nodeNames, root, scratch) };
      const omitted = await filesOfBoot(root, nodeNames, currentRootfs(cacheOf(stateDirectory)));
      return packDisks({ root, scratch, output: handle.fd, compressor: compressorCommand(nodes), omitted, replaced });
    });
    return { ...packed, pausedMs: Math.round(performance.now() - startMs) };
  } finally {
    await handle.close();
  }
}

async function imagesOf(node: ClusterNode): Promise<readonly LayoutImage[]> {
  const { code, stdout, stderr } = await node.exec(['ctr', '-n', 'k8s.io', 'images', 'ls']);
  if (code === 0) return listedImages(stdout);
  throw new ClusterError(
    'command-failed',
    `cannot list the images on ${hostnameOfNode(node)}: ${stderr.trim()}`,
    advice`check /var/log/containerd.log (${coxswain('shell', hostnameOfNode(node))}); run ${coxswain('start')} to restart stopped services`,
  );
}

/** Copies a running cluster. It is paused only while its disks are copied. The caller removes the copy. */
export async function copyCluster(
  stateDirectory: string,
  nodes: readonly ClusterNode[],
  progress: Progress,
  settings: SavedSettings,
  imageUsers: readonly ImageUser[] | undefined,
): Promise<ClusterCopy> {
  const { kubernetesVersion, quick, createdWith, fastTimers = false } = settings;
  const { root } = sandboxPathsOf(stateDirectory);
  const places = imagePlaces(stateDirectory);
  const folder = sandboxFiles.saving.pathIn(root);
  await removePath(folder);
  await mkdir(folder, { mode: 0o700 });
  const { pausedMs, diskBytes, changes } = await progress.phase('disks copied (cluster paused)', (detail) =>
    withSizeProgress(path.join(folder, 'disks'), detail, () =>
      reportFullDisk(root, packPausedDisks(stateDirectory, nodes, folder, settings)),
    ),
  );
  for (const change of changes) progress.note(`Warning: a process outside the cluster changed its files: ${change}`);
  return progress.phase('images collected', async () => {
    // List the images after the disks are copied, so that every image that a pod used is included.
    const lists = await Promise.all(nodes.map(imagesOf));
    const saving = saveImages(path.join(folder, 'images'), places, lists.flat(), imageUsers);
    const { builtImages, ownImages: own, incomplete } = await reportFullDisk(root, saving);
    for (const name of incomplete)
      progress.note(`Warning: the image ${name} is incomplete on its node, so a restored cluster will pull it again.`);
    const manifest: ClusterManifest = {
      format: 'coxswain-cluster',
      version: formatVersion,
      kubernetesVersion,
      id: randomUUID(),
      savedAt: new Date().toISOString(),
      processor: process.arch,
      compression: 'zstd',
      nodes: nodes.map(
        (node): NodeSpec => ({
          name: node.name,
          ...(node.hostname !== undefined && { hostname: node.hostname }),
          ip: node.ip,
          role: isControlPlane(node) ? 'control-plane' : 'worker',
        }),
      ),
      ...(quick !== undefined && { quick }),
      ...(fastTimers && { fastTimers }),
      ...(createdWith !== undefined && { settings: createdWith }),
      diskBytes,
      builtImages,
      ownImages: Object.fromEntries(
        nodes.map(({ name }, index) => [name, (lists[index] ?? []).map(imageName).filter((image) => own.has(image))]),
      ),
    };
    await writeManifest(folder, manifest);
    return { folder, manifest, pausedMs };
  });
}

/** Reports the size of a file while `work` writes it. */
async function withSizeProgress<T>(file: string, detail: (text: string) => void, work: () => Promise<T>): Promise<T> {
  const timer = setInterval(() => {
    stat(file).then(
      ({ size }) => detail(`${(size / 2 ** 20).toFixed(0)} MB`),
      () => undefined,
    );
  }, 500);
  try {
    return await work();
  } finally {
    clearInterval(timer);
  }
}
