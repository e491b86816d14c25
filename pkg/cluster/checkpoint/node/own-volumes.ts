/**
 * Decides which directories a rollback may overwrite or remove: those on the node's own disk, and those that this
 * cluster has provisioned in a directory of the host. A mount point is never one of them.
 */
import { readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { savedAtFile } from '../../../kubelet/contracts/restored-node.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import { mountPoints } from '../../../host/mount-points.ts';
import { kindVolumes } from '../../../cluster-model/state/node-disk.ts';
import type { VolumeDirectory } from '../contracts.ts';
import { volumeRoots } from './volume-roots.ts';

export interface DiskLayout {
  /** The parent directories of volumes. */
  readonly roots: readonly string[];
  /** All mount points but those of the node's own disk. */
  readonly foreignMounts: readonly string[];
  /** When the cluster was forked or saved. Older volumes were provisioned by its original. */
  readonly copiedAtMs: number;
}

export interface OwnVolumes {
  /** Those that are on the node's disk now, or that a PersistentVolume names. */
  readonly paths: readonly string[];
  /** It is also true of a volume that has been removed from the node's disk. */
  readonly includes: (directory: string) => boolean;
}

async function isSameDirectory(first: string, second: string): Promise<boolean> {
  const [left, right] = await Promise.all([first, second].map((file) => stat(file).catch(ignoreErrno('ENOENT'))));
  return left?.dev === right?.dev && left?.ino === right?.ino;
}

export async function readDiskLayout(): Promise<DiskLayout> {
  const mounts = mountPoints().map((mount) => mount.path);
  const { source, mountPoint } = kindVolumes;
  const ownMounts = ['/', '/var/lib'];
  if (!mounts.includes(source) && (await isSameDirectory(source, mountPoint))) ownMounts.push(mountPoint);
  const savedAt = await readFile(path.join(kubeletRoot, savedAtFile), 'utf8').catch(ignoreErrno('ENOENT'));
  return {
    roots: volumeRoots,
    foreignMounts: mounts.filter((mount) => !ownMounts.includes(mount)),
    copiedAtMs: savedAt === undefined ? -Infinity : Date.parse(savedAt.trim()),
  };
}

/** Resolves the symbolic links in the part of the path that exists. */
export async function resolveLinks(file: string): Promise<string> {
  const resolved = await realpath(file).catch(ignoreErrno('ENOENT'));
  return resolved ?? path.join(await resolveLinks(path.dirname(file)), path.basename(file));
}

/** `volumes` are the directories that PersistentVolumes name on this node. */
export async function findOwnVolumes(disk: DiskLayout, volumes: readonly VolumeDirectory[]): Promise<OwnVolumes> {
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
    .filter(({ provisionedAtMs }) => provisionedAtMs !== undefined && provisionedAtMs > copiedAtMs)
    .map((volume) => volume.path);
  const includes = (directory: string): boolean => {
    if (mountedVolumes.includes(directory)) return false;
    return localRoots.includes(path.dirname(directory)) || provisioned.includes(directory);
  };
  return { paths: [...new Set([...provisioned, ...localVolumes])].filter(includes), includes };
}
