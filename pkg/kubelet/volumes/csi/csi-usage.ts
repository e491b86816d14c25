import { KubeletError } from '../../contracts/kubelet-error.ts';
import type { FileSystemUsage } from '../volume-usage.ts';
import type { CsiDriver } from './csi-driver.ts';

/**
 * Returns the usage of a published volume as its driver reports it, or undefined if the driver reports none. Only the
 * driver knows the size of a block volume, or the quota of a directory in a shared file system.
 */
export async function reportedUsage(
  driver: Pick<CsiDriver, 'capabilities' | 'stats'>,
  handle: string,
  target: string,
): Promise<FileSystemUsage | undefined> {
  if (!(await driver.capabilities()).has('GET_VOLUME_STATS')) return undefined;
  const { usage = [] } = await driver.stats(handle, target);
  if (usage.length === 0) throw new KubeletError('volume', `the driver reported no usage for volume ${handle}`);
  const [bytes, inodes] = ['BYTES', 'INODES'].map((wanted) => usage.find(({ unit }) => unit === wanted));
  return {
    capacityBytes: Number(bytes?.total ?? 0),
    availableBytes: Number(bytes?.available ?? 0),
    usedBytes: Number(bytes?.used ?? 0),
    inodes: Number(inodes?.total ?? 0),
    inodesFree: Number(inodes?.available ?? 0),
    inodesUsed: Number(inodes?.used ?? 0),
  };
}
