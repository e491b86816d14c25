import { directoryProvisioner } from '../../api/claim-directories.ts';
import type { JsonObject } from '../../base/json.ts';
import { serviceAccountRbac } from './rbac-objects.ts';

const group = 'snapshot.storage.k8s.io';
const groups = 'groupsnapshot.storage.k8s.io';

const events = { apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] };

/**
 * The controller manager's permissions for snapshots: one part for all drivers, and one for local-storage directories.
 */
export const volumeSnapshotRbac: readonly JsonObject[] = [
  ...serviceAccountRbac('coxswain:volume-snapshots', 'snapshot-controller', [
    events,
    { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['patch'] },
    { apiGroups: [group], resources: ['volumesnapshots'], verbs: ['create', 'patch', 'delete'] },
    { apiGroups: [group], resources: ['volumesnapshots/status'], verbs: ['update'] },
    { apiGroups: [group], resources: ['volumesnapshotcontents'], verbs: ['get', 'create', 'patch', 'delete'] },
    { apiGroups: [group], resources: ['volumesnapshotcontents/status'], verbs: ['patch'] },
    { apiGroups: [groups], resources: ['volumegroupsnapshots'], verbs: ['patch'] },
    { apiGroups: [groups], resources: ['volumegroupsnapshots/status'], verbs: ['update'] },
    { apiGroups: [groups], resources: ['volumegroupsnapshotcontents'], verbs: ['get', 'create', 'patch', 'delete'] },
  ]),
  ...serviceAccountRbac('coxswain:folder-snapshots', 'folder-snapshotter', [
    events,
    { apiGroups: [''], resources: ['nodes'], verbs: ['patch'] },
    {
      apiGroups: [group],
      resources: ['volumesnapshotcontents', 'volumesnapshotcontents/status'],
      verbs: ['patch'],
    },
  ]),
];

/** The default VolumeSnapshotClass for volumes of the StorageClass `standard`. */
export const standardSnapshotClass: JsonObject = {
  apiVersion: `${group}/v1`,
  kind: 'VolumeSnapshotClass',
  metadata: { name: 'standard', annotations: { 'snapshot.storage.kubernetes.io/is-default-class': 'true' } },
  driver: directoryProvisioner,
  deletionPolicy: 'Delete',
};
