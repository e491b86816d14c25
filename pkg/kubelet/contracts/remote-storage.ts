/** Storage outside the nodes has a URL in the place of a path. No checkpoint has a copy of it. */
import type { PersistentVolume } from '../../generated/types/core-v1.ts';

type RemoteSource = Pick<PersistentVolume['spec'], 'nfs' | 'csi'>;

export function remoteStorageUrl({ nfs, csi }: RemoteSource): string | undefined {
  if (nfs !== undefined) return `nfs://${nfs.server}${nfs.path}`;
  return csi && `csi://${csi.driver}/${csi.volumeHandle}`;
}

export function isRemoteStorageUrl(location: string): boolean {
  return /^(nfs|csi):\/\//.test(location);
}
