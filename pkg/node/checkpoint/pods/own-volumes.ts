/**
 * Decides which paths a rollback may overwrite or remove: the data on the node's own disk that pods can write to, and the
 * volumes that this cluster has provisioned in a directory of the host. A mount of the host is never one of them.
 */
import { readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../../api/claim-directories.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { savedAtFile } from '../../../kubelet/contracts/restored-node.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import type { MountPoint } from '../../../base/mountinfo.ts';
import { mountPoints } from '../../../cluster/host/mount-points.ts';
import { kindVolumes, plainDirectories } from '../../../cluster/model/state/node-disk.ts';
import type { VolumeDirectory } from '../../../cluster/checkpoint/contracts.ts';
import { hasInnerRoles, type PathRole, type PathRoles, readNodeRoles, roleOf, splitByRole } from './node-paths.ts';

/** The parent directories of the default StorageClass's volumes. The second is that of a kind cluster. */
const volumeRoots = [claimDirectoriesRoot, kindVolumes.mountPoint];

/** A node mounts these itself. */
const nodeMounts = ['/', '/var/lib', '/etc', '/run', '/opt/cni/bin'];

export interface DiskLayout {
  /** The parent directories of volumes. */
  readonly roots: readonly string[];
  readonly roles: PathRoles;
  /** All mount points but those of the node's own disk. */
  readonly foreignMounts: readonly string[];
  /** Those of them that no pod can write to. */
  readonly readOnlyMounts: readonly string[];
  /** When the cluster was forked or saved. Older volumes were provisioned by its original. */
  readonly copiedAtMs: number;
}

export interface OwnVolumes {
  /** What a rollback restores. None is inside another, and some may not exist. */
  readonly paths: readonly string[];
  /** Whether a path is a volume of the default StorageClass, or was one. */
  readonly isClaimDirectory: (directory: string) => boolean;
  /** The roles of the node's paths, with its mounts and the volumes that have the label. */
  readonly roles: PathRoles;
  /** The paths that pods can write to, and that no rollback restores. */
  readonly unrestorable: readonly string[];
}

/** What a checkpoint has copied on one node. */
export interface SavedPaths {
  /** The paths that have a copy of their own. */
  readonly volumes: readonly string[];
  /** The copy of the node's other data, and the paths that are not a part of it. Formats 1 to 3 have none. */
  readonly rest?: { readonly root: string; readonly skipped: readonly string[] } | undefined;
}

interface ClaimDirectories {
  /** Those that are on the node's disk now, or that a PersistentVolume names. */
  readonly paths: readonly string[];
  /** It is also true of a volume that has been removed from the node's disk. */
  readonly includes: (directory: string) => boolean;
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
  const ownMounts = [...nodeMounts];
  const isSourceMounted = mounts.some((mount) => mount.path === source);
  if (!isSourceMounted && (await isSameDirectory(source, mountPoint))) ownMounts.push(mountPoint);
  const foreign = mounts.filter((mount) => !ownMounts.includes(mount.path) && !isPartOfDisk(mount, mounts));
  const savedAt = await readFile(path.join(kubeletRoot, savedAtFile), 'utf8').catch(ignoreErrno('ENOENT'));
  return {
    roots: volumeRoots,
    roles: readNodeRoles(),
    foreignMounts: foreign.map((mount) => mount.path),
    readOnlyMounts: foreign.filter(({ options }) => options.includes('ro')).map((mount) => mount.path),
    copiedAtMs: savedAt === undefined ? -Infinity : Date.parse(savedAt.trim()),
  };
}

/** Resolves the symbolic links in the part of the path that exists. */
export async function resolveLinks(file: string): Promise<string> {
  const resolved = await realpath(file).catch(ignoreErrno('ENOENT', 'ENOTDIR', 'ELOOP'));
  return resolved ?? path.join(await resolveLinks(path.dirname(file)), path.basename(file));
}

/** Finds the volumes of the default StorageClass, including those that no PersistentVolume names any more. */
async function findClaimDirectories(disk: DiskLayout, volumes: readonly VolumeDirectory[]): Promise<ClaimDirectories> {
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

export function isRestorable(role: PathRole): boolean {
  return role === 'data' || role === 'shared';
}

/** Adds the mounts of the host, and the default StorageClass, whose volumes are found by their names. */
function withMounts({ roles: nodeRoles, roots, foreignMounts, readOnlyMounts }: DiskLayout): Map<string, PathRole> {
  const roles = new Map(nodeRoles);
  for (const root of roots) roles.set(root, 'ignored');
  if (roots.includes(kindVolumes.mountPoint)) roles.set(kindVolumes.source, 'ignored');
  for (const mount of foreignMounts) {
    // The kernel and the components have their own mounts.
    const isNodeMount =
      ['ignored', 'busy'].includes(roleOf(nodeRoles, mount)) && !roots.some((root) => isAtOrBelow(mount, root));
    if (isNodeMount || mount === '/dev/shm') continue;
    const role = readOnlyMounts.includes(mount) ? 'fixed' : 'host';
    for (const inner of roles.keys().filter((each) => isAtOrBelow(each, mount) && isRestorable(roleOf(roles, each)))) {
      roles.delete(inner);
    }
    roles.set(mount, role);
  }
  return roles;
}

async function resolveAll(volumes: readonly VolumeDirectory[]): Promise<readonly string[]> {
  return [...new Set(await Promise.all(volumes.map((volume) => resolveLinks(volume.path))))];
}

function outermost(paths: readonly string[]): readonly string[] {
  const distinct = new Set(paths);
  const hasOuter = (file: string): boolean => {
    const parent = path.dirname(file);
    return parent !== file && (distinct.has(parent) || hasOuter(parent));
  };
  return [...distinct].filter((file) => !hasOuter(file));
}

/** Marks the volumes that have the label, and the paths that the checkpoint has left out. */
function withExemptions(disk: DiskLayout, excluded: readonly string[], saved?: SavedPaths): Map<string, PathRole> {
  const roles = withMounts(disk);
  // A pod that keeps running and mounts all of /var/log does not exempt the directories of other pods in it.
  for (const each of excluded.filter((file) => !hasInnerRoles(disk.roles, file))) roles.set(each, 'fixed');
  for (const each of saved?.rest?.skipped ?? []) {
    if (isRestorable(roleOf(roles, each)) && !hasInnerRoles(disk.roles, each)) roles.set(each, 'fixed');
  }
  return roles;
}

interface VolumeParts {
  readonly restorable: readonly string[];
  readonly unrestorable: readonly string[];
}

/** Divides a path that a pod can write to. `isNamedWhole` makes its shared parts count as mounted by name. */
async function divideVolume(
  roles: PathRoles,
  file: string,
  isNamedWhole: boolean,
  restRoot?: string,
): Promise<VolumeParts> {
  const restorable: string[] = [];
  const unrestorable: string[] = [];
  for (const part of await splitByRole(roles, file, restRoot)) {
    const role = roleOf(roles, part);
    const isNamed = part === file || isNamedWhole;
    if (role === 'data' || (role === 'shared' && isNamed)) {
      restorable.push(part);
    } else if (role === 'shared' || role === 'system' || role === 'host' || (role === 'busy' && part === file)) {
      unrestorable.push(part);
    }
  }
  return { restorable, unrestorable };
}

/**
 * `volumes` are the paths that volumes name on this node. `saved` is undefined while a checkpoint is being taken. A
 * path that it has no record of is left alone, unless it is a new volume of the default StorageClass.
 */
export async function findOwnVolumes(
  disk: DiskLayout,
  volumes: readonly VolumeDirectory[],
  saved?: SavedPaths,
): Promise<OwnVolumes> {
  const claims = await findClaimDirectories(disk, volumes);
  const excludedVolumes = volumes.filter(({ isExcluded }) => isExcluded === true);
  const isClaimDirectory = (directory: string): boolean =>
    claims.includes(directory) && !excludedVolumes.some((volume) => isAtOrBelow(volume.path, directory));
  const paths = [...claims.paths, ...(saved?.volumes ?? [])].filter(isClaimDirectory);

  const excluded = await resolveAll(excludedVolumes);
  const mountedRoles = withMounts(disk);
  const roles = withExemptions(disk, excluded, saved);
  for (const volume of saved?.volumes ?? []) {
    const role = roleOf(mountedRoles, volume);
    if (!isRestorable(role) || hasInnerRoles(disk.roles, volume)) continue;
    paths.push(volume);
    // The copy of a directory above it lacks this one.
    roles.set(volume, role);
  }

  const isInRoot = (volume: VolumeDirectory): boolean => disk.roots.some((root) => isAtOrBelow(volume.path, root));
  const named = await resolveAll(volumes.filter((volume) => volume.isExcluded !== true && !isInRoot(volume)));
  const unrestorable: string[] = [];
  for (const file of named.filter((each) => !excluded.includes(each))) {
    if (paths.some((volume) => isAtOrBelow(file, volume)) && roleOf(roles, file) !== 'host') continue;
    const fileRole = roleOf(mountedRoles, file);
    if (saved === undefined && isRestorable(fileRole) && roleOf(roles, file) === 'fixed') roles.set(file, fileRole);
    const parts = await divideVolume(roles, file, fileRole === 'shared' && !disk.roles.has(file), saved?.rest?.root);
    if (saved === undefined || saved.rest !== undefined) paths.push(...parts.restorable);
    unrestorable.push(...parts.unrestorable);
  }
  return { paths: outermost(paths), isClaimDirectory, roles, unrestorable };
}

/** Returns the volumes that a checkpoint must refuse, unless they have the label. */
export async function findForeignVolumes(
  disk: DiskLayout,
  volumes: readonly VolumeDirectory[],
): Promise<readonly VolumeDirectory[]> {
  const { paths, isClaimDirectory } = await findOwnVolumes(disk, volumes);
  const roles = withMounts(disk);
  const foreign: VolumeDirectory[] = [];
  for (const volume of volumes.filter(({ isExcluded }) => isExcluded !== true)) {
    const file = await resolveLinks(volume.path);
    const isInside = (directory: string): boolean =>
      isAtOrBelow(file, directory) || isAtOrBelow(volume.path, directory);
    const [mount = ''] = disk.foreignMounts.filter(isInside).sort().reverse();
    const isInClaim = paths.some((each) => isClaimDirectory(each) && isInside(each) && !isAtOrBelow(mount, each));
    const role = roleOf(roles, file);
    if (isInClaim || isClaimDirectory(volume.path) || isRestorable(role) || role === 'fixed') continue;
    // A pod may mount a socket or a device of the node, or read its programs. A rollback notices if it writes.
    if (volume.requiredBy?.kind === 'PersistentVolume' || role === 'host' || role === 'busy') foreign.push(volume);
  }
  return foreign;
}
