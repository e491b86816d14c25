/** Nodes of release 1.36.0 have no eviction thresholds, so a full disk on the host would evict their pods. */
import { editOnDisk } from './edit-on-disk.ts';
import type { Migration } from './migration.ts';

const thresholds = 'evictionHard: {memory.available: 100Mi, nodefs.available: 0%, nodefs.inodesFree: 0%}\n';

function withThresholds(config: string): string {
  return /^evictionHard:|"evictionHard"/m.test(config) ? config : `${config}${thresholds}`;
}

export const disableDiskEviction: Migration = {
  migrateDisk: (disk) => editOnDisk(disk, '/var/lib/kubelet/config.yaml', withThresholds),
};
