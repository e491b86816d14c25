import type { Instrument } from '../../base/metrics/instruments.ts';
import type { Storage, StorageResource } from './storage.ts';

/**
 * Registers storage metrics that are collected at scrape time. An unreachable etcd is reported as upstream reports it.
 */
export function storageMetrics(
  storage: Pick<Storage, 'counts' | 'databaseBytes'>,
  stored: () => readonly StorageResource[],
): readonly Instrument[] {
  return [
    {
      name: 'apiserver_storage_objects',
      help: 'Stored objects of each resource; -1 if they could not be counted. Deprecated since 1.34.',
      type: 'gauge',
      rows: async () => {
        const resources = stored();
        const counts = await storage.counts?.(resources).catch(() => resources.map(() => -1));
        return (counts ?? []).map((value, index) => ({
          suffix: '',
          labels: { resource: resources[index]?.name ?? '' },
          value,
        }));
      },
    },
    {
      name: 'apiserver_storage_size_bytes',
      help: 'Size of the storage database on disk, in bytes.',
      type: 'gauge',
      rows: async () => {
        const bytes = await storage.databaseBytes?.().catch(() => undefined);
        return bytes === undefined ? [] : [{ suffix: '', labels: { storage_cluster_id: 'etcd-0' }, value: bytes }];
      },
    },
  ];
}
