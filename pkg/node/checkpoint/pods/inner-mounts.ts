/** What is mounted inside a volume is not a part of it. A bind mount can have the same device as the volume. */
import path from 'node:path';
import { removeTree, walkTree } from '../../../base/files/file-tree.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { mountPoints } from '../../../cluster/host/mount-points.ts';
import { resolveLinks } from './own-volumes.ts';

/** Returns the mount points inside a volume, relative to it. */
export async function findInnerMounts(volume: string): Promise<readonly string[]> {
  const prefix = `${await resolveLinks(path.dirname(volume))}/${path.basename(volume)}/`;
  return mountPoints().flatMap((mount) => (mount.path.startsWith(prefix) ? [mount.path.slice(prefix.length)] : []));
}

/** Removes a file or a directory of a volume, but keeps the mount points and the directories that lead to them. */
export async function removeAroundMounts(
  volume: string,
  mounts: readonly string[],
  file: string | Buffer = volume,
): Promise<void> {
  const mountPaths = mounts.map((mount) => path.join(volume, mount));
  const isMountPoint = file === volume && mountPoints().some((mount) => mount.path === volume);
  await walkTree(file, {
    enter: async (entry) => {
      const name = path.normalize(entry.path().toString());
      if (mountPaths.includes(name)) return false;
      if (isMountPoint && name === volume) return true;
      if (mountPaths.some((mount) => isAtOrBelow(mount, name))) return true;
      await removeTree(entry.address);
      return false;
    },
  });
}
