import { lstat, realpath, rmdir, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorCode } from '../../base/errors.ts';
import type { Pod, Volume, VolumeMount } from '../../generated/types/core-v1.ts';
import { makeVolumeDirectory } from './atomic-writer.ts';

/**
 * Returns the mounts that lie directly inside a mount of this volume, by their path in the volume. A mount inside one of
 * those belongs to that volume instead.
 */
export function nestedMounts({ spec }: Pod, name: string): ReadonlyMap<string, readonly VolumeMount[]> {
  const found = new Map<string, VolumeMount[]>();
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  for (const { volumeMounts = [] } of containers) {
    const placed = volumeMounts.map((mount) => ({ mount, at: path.posix.resolve('/', mount.mountPath ?? '') }));
    for (const outer of placed.filter(({ mount }) => mount.name === name)) {
      const inside = placed.filter(({ at }) => at.startsWith(`${outer.at}/`));
      for (const { mount, at } of inside.filter(
        (each) => !inside.some((other) => each.at.startsWith(`${other.at}/`)),
      )) {
        const point = at.slice(outer.at.length + 1);
        found.set(point, [...(found.get(point) ?? []), mount]);
      }
    }
  }
  return found;
}

/**
 * Creates the mount points in a volume that containers get read-only, where runc cannot create them. This precedes the
 * first write, so a mount point hides a key of the same name. Otherwise the mount would follow the key's link into the
 * data directory, and disappear with it at the next update.
 */
export async function makeMountPoints(pod: Pod, name: string, directory: string): Promise<void> {
  for (const point of nestedMounts(pod, name).keys())
    await makeVolumeDirectory(path.join(directory, point), pod.spec.securityContext?.fsGroup);
}

/**
 * Replaces the mount points of single files with files, because a file cannot be mounted on a directory. `paths` has
 * the pod's volumes on the node. Call this before each container starts: an init container may have created the file.
 */
export async function fitFileMountPoints(
  pod: Pod,
  outers: readonly Volume[],
  paths: ReadonlyMap<string, string>,
): Promise<void> {
  const isFile = async ({ name, subPath = '' }: VolumeMount): Promise<boolean> => {
    const isHostPath = pod.spec.volumes?.some((volume) => volume.name === name && volume.hostPath !== undefined);
    if (subPath === '' && isHostPath !== true) return false;
    // A source that cannot be read is reported when its container is created.
    return realpath(path.resolve(paths.get(name) ?? '', subPath))
      .then(async (source) => !(await stat(source)).isDirectory())
      .catch(() => false);
  };
  for (const { name } of outers)
    for (const [point, mounts] of nestedMounts(pod, name)) {
      const target = path.join(paths.get(name) ?? '', point);
      const found = await lstat(target).catch(() => undefined);
      if (found?.isDirectory() === false || !(await Promise.all(mounts.map(isFile))).every(Boolean)) continue;
      try {
        if (found !== undefined) await rmdir(target);
        await writeFile(target, '', { mode: 0o644 });
      } catch (err) {
        // Another container has a mount point in it, or a reused volume lacks its parent. The runtime decides then.
        if (!['ENOTEMPTY', 'ENOENT'].includes(errorCode(err) ?? '')) throw err;
      }
    }
}
