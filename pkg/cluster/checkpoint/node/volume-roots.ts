import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../../api/claim-directories.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { mountPoints } from '../../host/mount-points.ts';
import { kindVolumes } from '../../state/node-disk.ts';

/** The parent directories of the default StorageClass's volumes. The second is that of a kind cluster. */
const volumeRoots = [claimDirectoriesRoot, kindVolumes.mountPoint];

export function isVolumeDirectory(directory: string): boolean {
  return path.posix.resolve(directory) === directory && volumeRoots.includes(path.posix.dirname(directory));
}

/** Whether the user has mounted a directory of the host here. Other nodes and clusters may have their volumes in it. */
async function isShared(root: string): Promise<boolean> {
  if (!mountPoints().some((mount) => mount.path === root)) return false;
  const mounted = await stat(root);
  const source = await stat(kindVolumes.source).catch(ignoreErrno('ENOENT'));
  return mounted.dev !== source?.dev || mounted.ino !== source.ino;
}

/** Lists the volumes on this node's own disk, including those that no PersistentVolume names. */
export async function listLocalVolumes(): Promise<readonly string[]> {
  const directories: string[] = [];
  for (const root of volumeRoots) {
    const names = (await readdir(root).catch(ignoreErrno('ENOENT'))) ?? [];
    if (names.length > 0 && !(await isShared(root))) directories.push(...names.map((name) => path.join(root, name)));
  }
  return directories;
}
