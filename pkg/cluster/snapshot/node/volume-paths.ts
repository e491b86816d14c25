import { isUtf8 } from 'node:buffer';
import path from 'node:path';
import { claimFoldersRoot } from '../../../api/claim-folders.ts';
import { walkTree } from '../../../base/file-tree.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import type { PersistentVolume, Pod } from '../../../generated/types/core-v1.ts';
import { objectsOf } from './relocate-objects.ts';

export const kubeletRoot = '/var/lib/kubelet';
const podsRoot = `${kubeletRoot}/pods`;

/** File systems of the kernel, and of what runs now. */
const passing = ['/proc', '/sys', '/dev', '/run', '/var/run'];
/** What the node's own programs write: a new container has its own. */
const nodes = [
  ...['/var/lib/containerd', '/var/lib/kubelet', '/var/lib/coxswain', '/var/lib/cni', '/var/log/pods'],
  ...['/var/log/containers', '/var/log/containerd.log', '/etc/kubernetes', '/etc/cni', '/etc/coredns'],
  // Of this release.
  ...['/usr/lib/coxswain', '/usr/local/lib/coxswain'],
];

const isBelow = (place: string, roots: readonly string[]): boolean =>
  roots.some((root) => place === root || place.startsWith(`${root}/`));

export interface VolumePaths {
  /** Folders that belong to volumes alone. */
  readonly whole: readonly string[];
  /** Files and folders of the node that pods see. */
  readonly ofNode: readonly string[];
  /** One line for each volume whose data is not saved. */
  readonly leftOut: readonly string[];
}

/** Where the data of all volumes lies. */
export function volumePaths(snapshot: Snapshot): VolumePaths {
  const whole = [claimFoldersRoot];
  const ofNode = new Set<string>();
  const leftOut: string[] = [];
  const takeHostPath = (named: string, owner: string): void => {
    const place = path.posix.normalize(named).replace(/(?<=.)\/$/, '');
    if (isBelow(place, [claimFoldersRoot, ...passing])) return;
    if (isBelow(place, nodes)) leftOut.push(`${owner}: ${place} belongs to the node itself`);
    else ofNode.add(place);
  };
  for (const { metadata, spec } of objectsOf<PersistentVolume>(snapshot, 'persistentvolumes')) {
    const place = spec.local?.path ?? spec.hostPath?.path;
    if (place !== undefined) takeHostPath(place, `volume ${metadata.name ?? ''}`);
  }
  for (const { metadata, spec, status } of objectsOf<Pod>(snapshot, 'pods')) {
    if (status?.phase === 'Succeeded' || status?.phase === 'Failed') continue;
    for (const { name, emptyDir, hostPath } of spec.volumes ?? []) {
      const owner = `volume ${name} of pod ${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
      if (hostPath != null) takeHostPath(hostPath.path, owner);
      if (emptyDir == null) continue;
      const folder = `${podsRoot}/${metadata.uid ?? ''}`;
      // With its mark, the kubelet takes it as it is.
      if ((emptyDir.medium ?? '') === '')
        whole.push(...['volumes', 'plugins'].map((kind) => `${folder}/${kind}/kubernetes.io~empty-dir/${name}`));
      else leftOut.push(`${owner}: it is in memory, and begins empty`);
    }
  }
  return { whole, ofNode: [...ofNode], leftOut };
}

/** tar cannot be given a path beyond PATH_MAX, but it can descend to one. It takes a directory this deep as a whole. */
export const isTakenWhole = (file: string | Buffer): boolean => Buffer.byteLength(file) > 3500;

/**
 * Returns what was written below a path since a time: each file and directory by itself, because the container's image
 * has the others. Skips other file systems and what the node's components write. A path that is not UTF-8 is a Buffer.
 */
export async function writtenSince(place: string, sinceMs: number): Promise<readonly (string | Buffer)[]> {
  const found: (string | Buffer)[] = [];
  let device: number | undefined;
  await walkTree(place, {
    enter: ({ stats, path: fullPath }) => {
      const file = fullPath();
      device ??= stats.dev;
      // Files of an overlay have the device of their layer.
      if (isBelow(file.toString(), [...passing, ...nodes]) || (stats.isDirectory() && stats.dev !== device))
        return false;
      // ctime shows a change of the content, the owner or the mode, whatever mtime says.
      if (stats.ctimeMs >= sinceMs || isTakenWhole(file)) found.push(isUtf8(file) ? file.toString() : file);
      return !isTakenWhole(file);
    },
  });
  return found;
}
