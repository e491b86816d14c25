import { reading, type Instrument } from '../../base/metrics/instruments.ts';
import type { ClaimUsage } from './volume-usage.ts';

const fields = [
  ['capacity_bytes', 'Capacity in bytes of the volume', 'capacityBytes'],
  ['available_bytes', 'Number of available bytes in the volume', 'availableBytes'],
  ['used_bytes', 'Number of used bytes in the volume', 'usedBytes'],
  ['inodes', 'Maximum number of inodes in the volume', 'inodes'],
  ['inodes_free', 'Number of free inodes in the volume', 'inodesFree'],
  ['inodes_used', 'Number of used inodes in the volume', 'inodesUsed'],
] as const;

/**
 * PVC usage metrics with upstream's names. A claim mounted by several pods is reported once, because series must be
 * unique.
 */
export function volumeGauges(claims: () => Promise<readonly ClaimUsage[]>): readonly Instrument[] {
  return fields.map(([name, help, field]) =>
    reading('gauge', `kubelet_volume_stats_${name}`, help, async () => {
      const byClaim = new Map((await claims()).map((usage) => [`${usage.namespace}/${usage.claim}`, usage]));
      return [...byClaim.values()].map((usage) => ({
        labels: { namespace: usage.namespace, persistentvolumeclaim: usage.claim },
        value: usage[field],
      }));
    }),
  );
}
