import path from 'node:path';
import { claimDirectoriesRoot } from '../../../api/claim-directories.ts';
import { kindVolumes } from '../../../cluster-model/state/node-disk.ts';

/** The parent directories of the default StorageClass's volumes. The second is that of a kind cluster. */
export const volumeRoots = [claimDirectoriesRoot, kindVolumes.mountPoint];

export function isVolumeDirectory(directory: string): boolean {
  return path.posix.resolve(directory) === directory && volumeRoots.includes(path.posix.dirname(directory));
}
