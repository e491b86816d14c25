import { directoryProvisioner } from '../../../api/claim-directories.ts';
import { formatTime } from '../../../api/meta/time.ts';
import type { AdmissionPlugin } from '../../../apiserver/contracts/admission-plugin.ts';
import { storedAt } from '../../../apiserver/contracts/stored-resources.ts';
import type { Storage } from '../../../apiserver/storage/storage.ts';
import { isJsonObject } from '../../../base/json.ts';

const name = 'fake';

/** Creates the default StorageClass. It is dated 1970, because the newest default class wins over the others. */
export async function createFakeStorageClass(storage: Storage): Promise<void> {
  await storage.create(
    storedAt('storage.k8s.io', 'storageclasses'),
    { namespace: '', name },
    {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: {
        name,
        uid: crypto.randomUUID(),
        creationTimestamp: formatTime(0),
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner: directoryProvisioner,
      reclaimPolicy: 'Delete',
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    },
  );
}

/**
 * Keeps static provisioning working for tests that do not expect a default class. While an unclaimed volume without a
 * class exists, new claims get no default. If one matches no volume, the PV controller assigns the default later.
 */
export function staticVolumesPlugin(storage: Storage): AdmissionPlugin {
  return {
    name: 'StaticVolumes',
    handles: (operation, { resource }) => operation === 'CREATE' && resource === 'persistentvolumeclaims',
    mutate: async ({ object }) => {
      const { storageClassName, ...spec } = isJsonObject(object['spec']) ? object['spec'] : {};
      if (storageClassName !== name) return object;
      const { items } = await storage.list(storedAt('', 'persistentvolumes'), {
        match: 'any',
        filter: ({ spec: volume, status }) =>
          isJsonObject(volume) && !volume['storageClassName'] && !(isJsonObject(status) && status['phase'] === 'Bound'),
      });
      return items.length === 0 ? object : { ...object, spec };
    },
  };
}
