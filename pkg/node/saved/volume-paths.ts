import { isUtf8 } from 'node:buffer';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../api/claim-directories.ts';
import { walkTree } from '../../base/files/file-tree.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';
import { checkpointPaths } from '../../cluster/model/state/node-disk.ts';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { objectsOf } from './relocate-objects.ts';

export const kubeletRoot = '/var/lib/kubelet';
const podsRoot = `${kubeletRoot}/pods`;

/** Kernel and runtime file systems. */
const ephemeralPaths = ['/proc', '/sys', '/dev', '/run', '/var/run'];
/** Paths that the node's components write. A new container has its own. */
const componentPaths = [
  ...['/var/lib/containerd', '/var/lib/kubelet', '/var/lib/coxswain', '/var/lib/cni', '/var/log/pods'],
  ...['/var/log/containers', '/var/log/containerd.log', '/etc/kubernetes', '/etc/cni', '/etc/coredns'],
  '/var/log/containerd.log.1',
  path.dirname(checkpointPaths.objects),
  // These belong to the installed release.
  ...['/usr/lib/coxswain', '/usr/local/lib/coxswain'],
];

export const isBelow = (hostDirectory: string, roots: readonly string[]): boolean =>
  roots.some((root) => hostDirectory === root || hostDirectory.startsWith(`${root}/`));

export interface VolumePaths {
  /** Directories that contain only volume data, and are saved in full. */
  readonly whole: readonly string[];
  /** Files and directories of the node that pods mount. */
  readonly ofNode: readonly string[];
  /** One line for each volume whose data is not saved. */
  readonly leftOut: readonly string[];
}

/** Returns the paths that hold the data of all volumes. `mountedEarlier` adds those of pods that may be gone. */
export function volumePaths(snapshot: MemorySnapshot, mountedEarlier: readonly string[] = []): VolumePaths {
  const whole = [claimDirectoriesRoot];
  const ofNode = new Set<string>();
  const leftOut: string[] = [];
  const takeHostPath = (named: string, owner: string): void => {
    const hostDirectory = path.posix.normalize(named).replace(/(?<=.)\/$/, '');
    if (isBelow(hostDirectory, [claimDirectoriesRoot, ...ephemeralPaths])) return;
    if (isBelow(hostDirectory, componentPaths)) leftOut.push(`${owner}: ${hostDirectory} belongs to the node itself`);
    else ofNode.add(hostDirectory);
  };
  for (const { metadata, spec } of objectsOf<PersistentVolume>(snapshot, 'persistentvolumes')) {
    const hostDirectory = spec.local?.path ?? spec.hostPath?.path;
    if (hostDirectory !== undefined) takeHostPath(hostDirectory, `volume ${metadata.name ?? ''}`);
  }
  for (const { metadata, spec, status } of objectsOf<Pod>(snapshot, 'pods')) {
    if (status?.phase === 'Succeeded' || status?.phase === 'Failed') continue;
    for (const { name, emptyDir, hostPath } of spec.volumes ?? []) {
      const owner = `volume ${name} of pod ${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
      if (hostPath != null) takeHostPath(hostPath.path, owner);
      if (emptyDir == null) continue;
      const folder = `${podsRoot}/${metadata.uid ?? ''}`;
      // Also save the readiness marker, so that the kubelet reuses the directory.
      if ((emptyDir.medium ?? '') === '')
        whole.push(...['volumes', 'plugins'].map((kind) => `${folder}/${kind}/kubernetes.io~empty-dir/${name}`));
      else leftOut.push(`${owner}: it is in memory, and is restored empty`);
    }
  }
  for (const directory of mountedEarlier) {
    const isOwn = isBelow(directory, [claimDirectoriesRoot, ...ephemeralPaths, ...componentPaths]);
    if (directory.startsWith('/') && !isOwn) ofNode.add(directory);
  }
  return { whole, ofNode: [...ofNode], leftOut };
}

/** Where a node in namespaces has the files of its boot and its logs. A more specific directory comes first. */
const bootDirectories = [
  ...['/etc/containerd', '/etc/coxswain', '/etc/systemd', '/etc/ssl', '/etc'],
  ...['/usr/bin', '/usr/local/bin', '/usr/lib/coxswain', '/usr/lib/systemd', '/usr/lib/modules'],
  ...['/opt/cni', '/opt/containerd', '/var/log'],
];

/** Returns a predicate for the files on the disk of a node in namespaces that pods have written. */
export function isPodData({ whole, ofNode }: VolumePaths): (file: string) => boolean {
  return (file) => {
    if (isBelow(file, whole)) return true;
    if (isBelow(file, [...ephemeralPaths, ...componentPaths])) return false;
    const bootDirectory = bootDirectories.find((directory) => isBelow(file, [directory]));
    if (bootDirectory === undefined) return true;
    return ofNode.some((mounted) => mounted.startsWith(`${bootDirectory}/`) && isBelow(file, [mounted]));
  };
}

/**
 * tar cannot open a path longer than PATH_MAX, but it can descend to one. A directory this deep is archived
 * recursively.
 */
export const isArchivedRecursively = (file: string | Buffer): boolean => Buffer.byteLength(file) > 3500;

/**
 * Lists each file and directory below a path that changed since a time. The container's image has the rest. Skips other
 * file systems and the paths of the node's components. A path that is not valid UTF-8 is a Buffer.
 */
export async function writtenSince(hostDirectory: string, sinceMs: number): Promise<readonly (string | Buffer)[]> {
  const found: (string | Buffer)[] = [];
  let device: number | undefined;
  await walkTree(hostDirectory, {
    enter: ({ stats, path: fullPath }) => {
      const file = fullPath();
      device ??= stats.dev;
      // Files of an overlay have the device of their layer.
      if (
        isBelow(file.toString(), [...ephemeralPaths, ...componentPaths]) ||
        (stats.isDirectory() && stats.dev !== device)
      )
        return false;
      // ctime shows a change of the content, the owner or the mode, whatever mtime says.
      if (stats.ctimeMs >= sinceMs || isArchivedRecursively(file)) found.push(isUtf8(file) ? file.toString() : file);
      return !isArchivedRecursively(file);
    },
  });
  return found;
}
