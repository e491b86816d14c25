/**
 * Decides which directories a rollback may overwrite or remove: the data directories on the node's own disk, and those
 * that this cluster has provisioned in a directory of the host. A mount point is never one of them.
 */
import type { Stats } from 'node:fs';
import { lstat, readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../../api/claim-directories.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { savedAtFile } from '../../../kubelet/contracts/restored-node.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import { type MountPoint, mountPoints } from '../../../host/mount-points.ts';
import { kindVolumes, plainDirectories, checkpointPaths } from '../../../cluster-model/state/node-disk.ts';
import type { VolumeDirectory } from '../contracts.ts';

/** The parent directories of the default StorageClass's volumes. The second is that of a kind cluster. */
const volumeRoots = [claimDirectoriesRoot, kindVolumes.mountPoint];

/** The node's own programs and components need everything in these directories. */
const systemDirectories = [
  ...['/proc', '/sys', '/dev', '/run', '/var/run', '/boot', '/etc', '/usr', '/bin', '/sbin', '/lib', '/lib64'],
  ...['/opt/cni', '/var/log', '/var/lib/containerd', '/var/lib/docker', '/var/lib/etcd', '/var/lib/cni', kubeletRoot],
  ...['/var/lib/coxswain', path.dirname(checkpointPaths.objects), kindVolumes.source, kindVolumes.mountPoint],
];
/** Every node has these, so only a directory in them can be a volume. */
const sharedDirectories = ['/tmp', '/mnt', '/srv', '/home', '/root', '/media', '/var/tmp', '/var/cache'];

export interface DiskLayout {
  /** The parent directories of volumes. */
  readonly roots: readonly string[];
  /** All mount points but those of the node's own disk. */
  readonly foreignMounts: readonly string[];
  /** Those of them that no pod can write to. */
  readonly readOnlyMounts: readonly string[];
  /** When the cluster was forked or saved. Older volumes were provisioned by its original. */
  readonly copiedAtMs: number;
}

export interface OwnVolumes {
  /** Those that are on the node's disk now, or that a PersistentVolume names. None is inside another. */
  readonly paths: readonly string[];
  /** It is also true of a volume that has been removed from the node's disk. */
  readonly includes: (directory: string) => boolean;
}

export function overlaps(first: string, second: string): boolean {
  return isAtOrBelow(first, second) || isAtOrBelow(second, first);
}

async function isSameDirectory(first: string, second: string): Promise<boolean> {
  const [left, right] = await Promise.all([first, second].map((file) => stat(file).catch(ignoreErrno('ENOENT'))));
  return left?.dev === right?.dev && left?.ino === right?.ino;
}

/** The user can mount a directory of the host at /mnt too, but the disk's own is a sibling of its /var/lib. */
function isPartOfDisk(mount: MountPoint, mounts: readonly MountPoint[]): boolean {
  const varLib = mounts.find((each) => each.path === '/var/lib');
  if (varLib === undefined || varLib.device !== mount.device) return false;
  return Object.entries(plainDirectories).some(
    ([name, target]) => mount.path === target && mount.root === path.join(varLib.root, '..', name),
  );
}

export async function readDiskLayout(): Promise<DiskLayout> {
  const mounts = mountPoints();
  const { source, mountPoint } = kindVolumes;
  const ownMounts = ['/', '/var/lib'];
  const isSourceMounted = mounts.some((mount) => mount.path === source);
  if (!isSourceMounted && (await isSameDirectory(source, mountPoint))) ownMounts.push(mountPoint);
  const foreign = mounts.filter((mount) => !ownMounts.includes(mount.path) && !isPartOfDisk(mount, mounts));
  const savedAt = await readFile(path.join(kubeletRoot, savedAtFile), 'utf8').catch(ignoreErrno('ENOENT'));
  return {
    roots: volumeRoots,
    foreignMounts: foreign.map((mount) => mount.path),
    readOnlyMounts: foreign.filter(({ isReadOnly }) => isReadOnly).map((mount) => mount.path),
    copiedAtMs: savedAt === undefined ? -Infinity : Date.parse(savedAt.trim()),
  };
}

/** Resolves the symbolic links in the part of the path that exists. */
export async function resolveLinks(file: string): Promise<string> {
  const resolved = await realpath(file).catch(ignoreErrno('ENOENT', 'ENOTDIR', 'ELOOP'));
  return resolved ?? path.join(await resolveLinks(path.dirname(file)), path.basename(file));
}

/** Finds the volumes of the default StorageClass, including those that no PersistentVolume names any more. */
async function findClaimDirectories(disk: DiskLayout, volumes: readonly VolumeDirectory[]): Promise<OwnVolumes> {
  const { roots, foreignMounts, copiedAtMs } = disk;
  const localRoots: string[] = [];
  const localVolumes: string[] = [];
  const mountedVolumes: string[] = [];
  for (const root of roots) {
    const realRoot = await resolveLinks(root);
    const mountsInRoot = foreignMounts.filter((mount) => path.dirname(mount) === realRoot);
    mountedVolumes.push(...mountsInRoot.map((mount) => path.join(root, path.basename(mount))));
    if (realRoot !== root || foreignMounts.some((mount) => isAtOrBelow(root, mount))) continue;
    localRoots.push(root);
    localVolumes.push(...(await entriesIn(root)).map((name) => path.join(root, name)));
  }
  const provisioned = volumes
    .filter((volume) => roots.includes(path.dirname(volume.path)))
    .filter(({ provisionedAtMs }) => provisionedAtMs !== undefined && provisionedAtMs > copiedAtMs)
    .map((volume) => volume.path);
  const includes = (directory: string): boolean => {
    if (mountedVolumes.includes(directory)) return false;
    return localRoots.includes(path.dirname(directory)) || provisioned.includes(directory);
  };
  return { paths: [...new Set([...provisioned, ...localVolumes])].filter(includes), includes };
}

/** Whether a volume outside the default StorageClass has a place of its own on the node's disk. */
async function isDataDirectory({ roots, foreignMounts }: DiskLayout, directory: string): Promise<boolean> {
  if (sharedDirectories.includes(directory)) return false;
  if ([...systemDirectories, ...roots].some((other) => overlaps(directory, other))) return false;
  if (foreignMounts.some((mount) => isAtOrBelow(directory, mount))) return false;
  const parent = path.dirname(directory);
  return (await resolveLinks(parent)) === parent;
}

function readStats(file: string): Promise<Stats | undefined> {
  return lstat(file).catch(ignoreErrno('ENOENT', 'ENOTDIR'));
}

/**
 * `volumes` are the directories that volumes name on this node. Outside the default StorageClass, `paths` has only those
 * that were created after `createdAfterMs`. An older one can have had files before a test made it a volume.
 */
export async function findOwnVolumes(
  disk: DiskLayout,
  volumes: readonly VolumeDirectory[],
  createdAfterMs = -Infinity,
): Promise<OwnVolumes> {
  const claims = await findClaimDirectories(disk, volumes);
  const dataDirectories = new Set<string>();
  const candidates = [...claims.paths];
  for (const directory of new Set(volumes.map((volume) => volume.path))) {
    if (!(await isDataDirectory(disk, directory))) continue;
    dataDirectories.add(directory);
    const stats = await readStats(directory);
    if (stats?.isDirectory() === true && stats.birthtimeMs > createdAfterMs) candidates.push(directory);
  }
  const includes = (directory: string): boolean => {
    if (volumes.some((volume) => volume.isExcluded === true && overlaps(directory, volume.path))) return false;
    return claims.includes(directory) || dataDirectories.has(directory);
  };
  const paths = candidates.filter(includes);
  return { paths: paths.filter((inner) => !paths.some((outer) => inner.startsWith(`${outer}/`))), includes };
}

/** Returns the volumes whose changes a rollback would leave. */
export async function findForeignVolumes(
  disk: DiskLayout,
  volumes: readonly VolumeDirectory[],
): Promise<readonly VolumeDirectory[]> {
  const { paths, includes } = await findOwnVolumes(disk, volumes);
  const foreign: VolumeDirectory[] = [];
  for (const volume of volumes) {
    const isInside = (directory: string): boolean => isAtOrBelow(volume.path, directory);
    const [mount = ''] = disk.foreignMounts.filter(isInside).sort().reverse();
    const isSaved = paths.some((directory) => isInside(directory) && !isAtOrBelow(mount, directory));
    if (isSaved || disk.readOnlyMounts.includes(mount)) continue;
    if (!includes(volume.path) || (await readStats(volume.path)) !== undefined) foreign.push(volume);
  }
  return foreign;
}
