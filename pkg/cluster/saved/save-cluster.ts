import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { tarCreateFlags } from '../../base/archive/extract-tar.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { copyDisks } from './copy-disks.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import type { ClusterNode } from '../../cluster-model/contracts/node.ts';
import type { Progress } from '../../cluster-model/contracts/progress.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import type { HostMount } from '../../cluster-model/config/cluster-settings.ts';
import { isControlPlane, type NodeSpec } from '../../cluster-model/contracts/topology.ts';
import { clusterBlobStores, imagePlaces } from '../../images/store/cluster-images.ts';
import type { ImageUser } from '../../images/retention/image-users.ts';
import { imageName } from '../../images/oci/layout-index.ts';
import { hasOnlyHostLines, writtenAtBoot } from './host-files.ts';
import { MountedVolumes } from './mounted-volumes.ts';
import { imagesOf, imagesToSave, isBuiltImage } from './node-images.ts';
import { formatVersion, type Compression, type ClusterManifest } from '../../snapshot/cluster-file.ts';
import { removePath } from '../../host/removal.ts';
import { partialName, writeClusterFile } from '../../snapshot/cluster-directory.ts';
import { reportFullDisk } from '../../cluster-model/state/disk-full.ts';
import { sandboxFiles, cacheOf } from '../../cluster-model/state/layout.ts';
import { pathOnDisk } from '../../cluster-model/state/node-disk.ts';
import { sandboxPathsOf } from '../../host/sandbox-process.ts';

/** A point-in-time copy of a cluster: a directory with `manifest.json`, `nodes` and `images`. */
export interface ClusterCopy {
  readonly folder: string;
  readonly manifest: ClusterManifest;
  /** How long the cluster was paused. */
  readonly pausedMs: number;
}

/** The settings of a running cluster that its snapshot depends on. */
export interface SavedSettings {
  readonly kubernetesVersion: KubernetesVersion;
  readonly fastTimers?: boolean;
  /** The flags of a quick cluster. */
  readonly quick: readonly string[] | undefined;
  readonly createdWith: ClusterManifest['settings'];
  /** The copy includes the volumes in these mounts. */
  readonly mounts: readonly HostMount[];
}

/** Removes a node's copies of `rootfs` files that only the boot has changed, because another release has its own. */
async function dropHostFiles(nodes: string, rootfs: string): Promise<void> {
  for (const node of await readdir(nodes)) {
    const etc = pathOnDisk(path.join(nodes, node), '/etc');
    await rm(path.join(etc, 'hostname'), { force: true });
    for (const [name, written] of Object.entries(writtenAtBoot)) {
      const file = path.join(etc, name);
      if (!existsSync(file)) continue;
      const [own, host] = await Promise.all([readFile(file, 'utf8'), readFile(path.join(rootfs, 'etc', name), 'utf8')]);
      if (hasOnlyHostLines(own, host, written)) await rm(file);
    }
  }
}

/** Copies a running cluster. It is paused only while its disks are copied. The caller removes the copy. */
export async function copyCluster(
  stateDirectory: string,
  nodes: readonly ClusterNode[],
  progress: Progress,
  { kubernetesVersion, quick, mounts, createdWith, fastTimers = false }: SavedSettings,
  imageUsers: readonly ImageUser[] | undefined,
): Promise<ClusterCopy> {
  const { root, scripts } = sandboxPathsOf(stateDirectory);
  const places = imagePlaces(stateDirectory);
  const folder = sandboxFiles.saving.pathIn(root);
  const disks = path.join(folder, 'nodes');
  await removePath(folder);
  await mkdir(folder, { mode: 0o700 });
  const nodeNames = nodes.map(({ name }) => name);
  const volumes = new MountedVolumes(mounts, nodeNames, disks);
  const pausedMs = await progress.phase('disks copied (cluster paused)', async () =>
    reportFullDisk(
      root,
      copyDisks({ root, scripts }, disks, () => volumes.stage()),
    ),
  );
  await volumes.install();
  await dropHostFiles(disks, currentRootfs(cacheOf(stateDirectory)));
  return progress.phase('images collected', async () => {
    // List the images after the disks are copied, so that every image that a pod used is included.
    const lists = await Promise.all(nodes.map(imagesOf));
    const isBuilt = isBuiltImage(places.layout);
    const onNodes = lists.flat();
    const stores = clusterBlobStores(places);
    const { images, incomplete } = imagesToSave(places, onNodes, stores, imageUsers);
    const own = new Set(images.map(imageName));
    for (const name of incomplete)
      progress.note(`Warning: the image ${name} is incomplete on its node, so a restored cluster will pull it again.`);
    await reportFullDisk(root, stores.writeLayout(path.join(folder, 'images'), images));
    const manifest: ClusterManifest = {
      format: 'coxswain-cluster',
      version: formatVersion,
      kubernetesVersion,
      id: randomUUID(),
      savedAt: new Date().toISOString(),
      processor: process.arch,
      compression: await compression(root),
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
      diskBytes: 1024 * Number.parseInt(await toolboxFor(root).mustRun(['du', '-sk', disks])),
      builtImages: [...new Set(onNodes.filter(isBuilt).map(imageName))].filter((name) => !own.has(name)).sort(),
      ownImages: Object.fromEntries(
        nodes.map(({ name }, index) => [name, (lists[index] ?? []).map(imageName).filter((image) => own.has(image))]),
      ),
    };
    await writeFile(path.join(folder, 'manifest.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
    return { folder, manifest, pausedMs };
  });
}

async function compression(root: string): Promise<Compression> {
  // env exits with 127 if the command is missing, where spawning it directly would throw.
  return (await toolboxFor(root).run(['env', 'zstd', '--version'])).code === 0 ? 'zstd' : 'gzip';
}

/**
 * The three etcd members have the same entries. A compression window that spans all of them stores the entries once.
 */
const packers: Readonly<Record<Compression, string>> = { zstd: 'zstd -q -T0 --long=27', gzip: 'gzip' };

/** Writes a copy to `file` atomically, as a tar archive of `manifest.json`, `images` and the compressed disks. */
export async function packCopy({ folder, manifest }: ClusterCopy, file: string, progress: Progress): Promise<number> {
  const tar = [
    ...['env', 'LC_ALL=C', 'tar', '-C', folder, ...tarCreateFlags, '--xattrs-exclude=trusted.overlay.origin'],
    ...[`--use-compress-program=${packers[manifest.compression]}`, `--file=${path.join(folder, 'disks')}`, 'nodes'],
  ];
  await progress.phase('disks compressed', (detail) =>
    withSizeProgress(path.join(folder, 'disks'), detail, () => reportFullDisk(folder, toolboxFor(folder).mustRun(tar))),
  );
  await progress.phase('file written', (detail) =>
    withSizeProgress(partialName(file), detail, () =>
      reportFullDisk(path.dirname(file), writeClusterFile(folder, file)),
    ),
  );
  return (await stat(file)).size;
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
