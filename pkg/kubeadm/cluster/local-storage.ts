import { directoryProvisioner } from '../../api/claim-directories.ts';
import type { JsonObject } from '../../base/json.ts';
import { serviceAccountRbac } from './rbac-objects.ts';

/** Lets the controller manager have nodes copy and remove volume directories, and look up the data of a snapshot. */
export const localStorageRbac = serviceAccountRbac('coxswain:local-storage', 'persistent-volume-binder', [
  { apiGroups: [''], resources: ['nodes'], verbs: ['patch'] },
  {
    apiGroups: ['snapshot.storage.k8s.io'],
    resources: ['volumesnapshots', 'volumesnapshotcontents'],
    verbs: ['get'],
  },
]);

/** The default StorageClass. */
export const standardClass: JsonObject = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: directoryProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};
