import { directoryProvisioner } from '../../../api/claim-directories.ts';
import { claimFinalizer } from '../../../api/devices/resource-claims.ts';
import { defaultFeatures } from '../../../api/testing/default-features.ts';
import type { JsonObject } from '../../../base/json.ts';
import { clusterTrustBundles } from '../../../client/certificate-resources.ts';
import { kindRow } from '../../../client/testing/kind-row.ts';
import {
  configMaps,
  controllerRevisions,
  customResourceDefinitions,
  daemonSets,
  deployments,
  deviceTaintRulesIn,
  endpoints,
  endpointSlices,
  namespaces,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceClaims,
  secrets,
  serviceAccounts,
  services,
  storageClasses,
} from '../../../client/resources.ts';
import {
  change,
  changeAll,
  create,
  inOrder,
  remove,
  serveOnly,
  type Step,
} from '../../../client/testing/idempotence/steps.ts';
import {
  defaultGroupClass,
  volumeGroupSnapshotClasses,
  volumeGroupSnapshotContents,
  volumeGroupSnapshots,
} from '../../snapshot/group-types.ts';
import { volumeSnapshotContents, volumeSnapshots } from '../../snapshot/types.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { usualTrials } from './usual-trials.ts';

/** Returns the controller's usual trial with other changes, and with more initial objects. */
function extend(name: string, then: ControllerTrial['then'], more?: Step): readonly [string, ControllerTrial] {
  const { then: _, ...trial } = usualTrials[name] as ControllerTrial;
  const start: ControllerTrial['start'] = async (cluster) => {
    await trial.start(cluster);
    more?.(cluster);
  };
  return [name, { ...trial, start, ...(then && { then }) }];
}

const request = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const established = { spec: {}, status: { conditions: [{ type: 'Established', status: 'True' }] } };
const allocated = { allocation: { devices: { results: [] } } };

const inForeground = { deletionTimestamp: '2030-01-09T11:00:00Z', finalizers: ['foregroundDeletion'] };
const ownerOf = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  name,
  uid: name,
  blockOwnerDeletion: true,
});
const groupsAreServed = create(
  customResourceDefinitions,
  'volumegroupsnapshots.groupsnapshot.storage.k8s.io',
  established,
);

/** A group snapshot with one member, both taken outside the cluster. */
const importSnapshots = inOrder(
  create(volumeSnapshotContents, 'member', {
    spec: {
      driver: 'disk.com',
      deletionPolicy: 'Retain',
      source: { snapshotHandle: 's' },
      volumeSnapshotRef: { namespace: 'default', name: 'member' },
    },
    status: { snapshotHandle: 's', readyToUse: true, volumeGroupSnapshotHandle: 'group' },
  }),
  create(volumeSnapshots, 'member', { spec: { source: { volumeSnapshotContentName: 'member' } } }),
  create(volumeGroupSnapshotContents, 'imported', {
    spec: {
      driver: 'disk.com',
      deletionPolicy: 'Retain',
      source: { groupSnapshotHandles: { volumeGroupSnapshotHandle: 'group', volumeSnapshotHandles: ['s'] } },
      volumeGroupSnapshotRef: { namespace: 'default', name: 'imported' },
    },
    status: { volumeGroupSnapshotHandle: 'group', readyToUse: true },
  }),
  create(volumeGroupSnapshots, 'imported', { spec: { source: { volumeGroupSnapshotContentName: 'imported' } } }),
);

/** A CSI driver that takes group snapshots immediately. */
const takeGroupSnapshots: Step = (cluster) => {
  for (const { metadata, spec, status } of cluster.server.all(volumeGroupSnapshotContents)) {
    if (status?.readyToUse === true) continue;
    const volumeSnapshotInfoList = (spec.source.volumeHandles ?? []).map((volumeHandle) => ({
      volumeHandle,
      snapshotHandle: `of-${volumeHandle}`,
      readyToUse: true,
    }));
    change(volumeGroupSnapshotContents, metadata.name ?? '', {
      status: { volumeGroupSnapshotHandle: 'group', readyToUse: true, volumeSnapshotInfoList },
    })(cluster);
  }
};
const [, groupSnapshots] = extend(
  'volumesnapshot-controller',
  { 'the group is deleted': remove(volumeGroupSnapshots, 'all') },
  inOrder(
    remove(volumeSnapshots, 'first'),
    groupsAreServed,
    create(volumeGroupSnapshotClasses, 'disks', {
      metadata: { annotations: { [defaultGroupClass]: 'true' } },
      driver: 'disk.com',
      deletionPolicy: 'Delete',
    }),
    changeAll(persistentVolumeClaims, { metadata: { labels: { app: 'db' } } }),
    create(volumeGroupSnapshots, 'all', { spec: { source: { selector: { matchLabels: { app: 'db' } } } } }),
  ),
);

const recycling: ControllerTrial = {
  start: create(persistentVolumes, 'used', {
    spec: {
      capacity: { storage: '1Gi' },
      hostPath: { path: '/data' },
      persistentVolumeReclaimPolicy: 'Recycle',
      claimRef: { namespace: 'default', name: 'gone', uid: 'gone' },
    },
    status: { phase: 'Bound' },
  }),
  others: (cluster) => {
    for (const { metadata, status } of cluster.server.all(pods))
      if (status?.phase !== 'Succeeded') change(pods, metadata.name ?? '', { status: { phase: 'Succeeded' } })(cluster);
  },
};

/** Scenarios for the writes that the usual trials do not reach, by controller. */
export const conflictTrials: readonly (readonly [string, ControllerTrial])[] = [
  extend('deployment-controller', { 'waits longer': change(deployments, 'web', { spec: { minReadySeconds: 1 } }) }),
  extend('replicaset-controller', {
    'its pods are orphaned': changeAll(pods, { metadata: { ownerReferences: [] } }),
    'its pods are relabelled': changeAll(pods, { metadata: { labels: { app: 'other' } } }),
  }),
  extend('daemonset-controller', {
    'is rolled back': (cluster) => {
      const [first] = cluster.server.all(controllerRevisions);
      const { name: _, uid: __, ...metadata } = first?.metadata ?? {};
      const labels = { ...metadata.labels, 'controller-revision-hash': 'later' };
      create(controllerRevisions, 'web-later', { metadata: { ...metadata, labels }, data: {}, revision: 2 })(cluster);
      change(daemonSets, 'web', { spec: { minReadySeconds: 0 } })(cluster);
    },
    'has two equal revisions': (cluster) => {
      const [first] = cluster.server.all(controllerRevisions);
      const { name: _, uid: __, ...metadata } = first?.metadata ?? {};
      const labels = { ...metadata.labels, 'controller-revision-hash': 'twin' };
      create(controllerRevisions, 'web-twin', { ...first, metadata: { ...metadata, labels }, revision: 2 })(cluster);
    },
    'has a revision with unsorted keys': (cluster) => {
      const [first] = cluster.server.all(controllerRevisions);
      const { $patch, ...template } = (first as unknown as { data: { spec: { template: JsonObject } } }).data.spec
        .template;
      const data = { spec: { template: { ...template, $patch } } };
      change(controllerRevisions, first?.metadata.name ?? '', {
        data,
        metadata: { managedFields: [{ manager: 'earlier' }] },
      })(cluster);
    },
  }),
  extend('statefulset-controller', {
    'its pods lose their labels': changeAll(pods, { metadata: { labels: { app: 'web' } } }),
  }),
  extend('endpointslice-controller', {
    'the Service changes its family': change(services, 'web', { spec: { ipFamilies: ['IPv6'], clusterIP: 'fd00::9' } }),
  }),
  extend('endpointslice-mirroring-controller', {
    'a label is added': change(endpoints, 'web', { metadata: { labels: { team: 'a' } } }),
    'a slice is changed': changeAll(endpointSlices, { metadata: { annotations: { note: 'a' } } }),
  }),
  extend(
    'serviceaccount-token-controller',
    undefined,
    inOrder(
      create(serviceAccounts, 'lister', { secrets: [{ name: 'lost' }] }),
      create(secrets, 'lost', {
        type: 'kubernetes.io/service-account-token',
        metadata: { annotations: { 'kubernetes.io/service-account.name': 'gone' } },
      }),
    ),
  ),
  extend(
    'persistentvolume-binder-controller',
    undefined,
    inOrder(
      create(storageClasses, 'disks', {
        metadata: { annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
        provisioner: 'disk.com',
        volumeBindingMode: 'Immediate',
      }),
      create(persistentVolumeClaims, 'plain', { spec: request, status: { phase: 'Pending' } }),
      create(persistentVolumeClaims, 'taken', {
        metadata: { uid: 'taken' },
        spec: { ...request, volumeName: 'other' },
        status: { phase: 'Pending' },
      }),
      create(persistentVolumes, 'spare', {
        spec: { claimRef: { namespace: 'default', name: 'taken', uid: 'taken' } },
        status: { phase: 'Bound' },
      }),
    ),
  ),
  ['persistentvolume-binder-controller', recycling],
  extend('folder-provisioner-controller', {
    'the claim is cloned': (cluster) => {
      const { metadata, spec } = cluster.server.get(persistentVolumeClaims, 'default/data') ?? {};
      const annotations = Object.entries(metadata?.annotations ?? {}).filter(([key]) => key.startsWith('volume.'));
      create(persistentVolumeClaims, 'clone', {
        metadata: { annotations: Object.fromEntries(annotations) },
        spec: { ...spec, volumeName: undefined, dataSource: { kind: 'PersistentVolumeClaim', name: 'data' } },
        status: { phase: 'Pending' },
      })(cluster);
    },
    'the selected node is gone': create(persistentVolumeClaims, 'lost', {
      metadata: {
        annotations: {
          'volume.kubernetes.io/selected-node': 'gone',
          'volume.beta.kubernetes.io/storage-provisioner': directoryProvisioner,
          'volume.kubernetes.io/storage-provisioner': directoryProvisioner,
        },
      },
      spec: { ...request, storageClassName: 'fast' },
      status: { phase: 'Pending' },
    }),
  }),
  ['volumesnapshot-controller', { ...groupSnapshots, others: takeGroupSnapshots }],
  extend('volumesnapshot-controller', undefined, inOrder(groupsAreServed, importSnapshots)),
  [
    'persistentvolumeclaim-protection-controller',
    {
      features: defaultFeatures,
      start: create(persistentVolumeClaims, 'data', { spec: request, status: { phase: 'Bound' } }),
    },
  ],
  extend('kube-apiserver-serving-clustertrustbundle-publisher-controller', {
    'the bundle is changed': changeAll(clusterTrustBundles(defaultFeatures), { spec: { trustBundle: 'other' } }),
  }),
  extend(
    'namespace-controller',
    undefined,
    inOrder(serveOnly({ ...configMaps, verbs: ['list', 'delete', 'deletecollection'] }), remove(namespaces, 'default')),
  ),
  [
    'garbage-collector-controller',
    {
      customKinds: [kindRow(volumeSnapshots)],
      start: inOrder(
        serveOnly(configMaps, volumeSnapshots),
        create(configMaps, 'kept', { metadata: { uid: 'kept' } }),
        create(volumeSnapshots, 'custom', { metadata: { ownerReferences: [ownerOf('kept'), ownerOf('gone')] } }),
        // The owners of a cycle wait for each other.
        create(configMaps, 'a', { metadata: { uid: 'a', ownerReferences: [ownerOf('b')], ...inForeground } }),
        create(configMaps, 'b', { metadata: { uid: 'b', ownerReferences: [ownerOf('a')] } }),
      ),
    },
  ],
  extend(
    'resourceclaim-controller',
    undefined,
    inOrder(
      create(resourceClaims, 'unused', {
        // As upstream, a claim that is not being deleted keeps its finalizer if the removal fails.
        metadata: { finalizers: [claimFinalizer], deletionTimestamp: '2030-01-09T11:00:00Z' },
        spec: {},
        status: { ...allocated, reservedFor: [{ resource: 'pods', name: 'gone', uid: 'gone' }] },
      }),
      create(resourceClaims, 'allocated', { spec: {}, status: allocated }),
      create(pods, 'bound', {
        spec: { nodeName: 'w1', containers: [], resourceClaims: [{ name: 'gpu', resourceClaimName: 'allocated' }] },
      }),
    ),
  ),
  [
    'device-taint-eviction-controller',
    {
      features: defaultFeatures,
      start: create(deviceTaintRulesIn(defaultFeatures), 'broken', {
        spec: { deviceSelector: { driver: 'gpu.com' }, taint: { key: 'broken', effect: 'NoExecute' } },
      }),
    },
  ],
  [
    'disruption-controller',
    {
      start: create(pods, 'spared', {
        spec: { containers: [] },
        status: {
          phase: 'Running',
          conditions: [{ type: 'DisruptionTarget', status: 'True', lastTransitionTime: '2030-01-09T11:00:00Z' }],
        },
      }),
    },
  ],
];
