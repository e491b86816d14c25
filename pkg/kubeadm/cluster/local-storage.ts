import { folderProvisioner } from '../../api/claim-folders.ts';
import type { JsonObject } from '../../base/json.ts';
import { serviceAccountRbac } from './service-account-rbac.ts';

/** What the controller manager needs to have folders copied and removed by their node, and to find the data of a snapshot. */
export const localStorageRbac = serviceAccountRbac('coxswain:local-storage', 'persistent-volume-binder', [
  { apiGroups: [''], resources: ['nodes'], verbs: ['patch'] },
  {
    apiGroups: ['snapshot.storage.k8s.io'],
    resources: ['volumesnapshots', 'volumesnapshotcontents'],
    verbs: ['get'],
  },
]);

/** The class of claims that name none. */
export const standardClass: JsonObject = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: folderProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
  allowVolumeExpansion: true,
};
