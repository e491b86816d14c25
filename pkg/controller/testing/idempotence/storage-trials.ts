import { claimDirectoriesRoot, directoryProvisioner, provisionedBy } from '../../../api/claim-directories.ts';
import { claimFinalizer } from '../../../api/devices/resource-claims.ts';
import { keyOf } from '../../../client/resource.ts';
import {
  customResourceDefinitions,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceClaims,
  resourceClaimTemplates,
  storageClasses,
  volumeAttachments,
  volumeAttributesClasses,
} from '../../../client/resources.ts';
import { kindRow } from '../../../client/testing/kind-row.ts';
import {
  beingDeleted,
  contentFinalizer,
  defaultClassAnnotation,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../../snapshot/types.ts';
import { directoryResponses, snapshotKinds } from '../snapshot-rig.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { collectGarbage, runPods } from './others.ts';
import { change, create, inOrder, mark, remove, type Step } from '../../../client/testing/idempotence/steps.ts';

const storage = '1Gi';
const request = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, storageClassName: 'fast' };
const claim = create(persistentVolumeClaims, 'data', { spec: request, status: { phase: 'Pending' } });
const volumeSpec = {
  accessModes: ['ReadWriteOnce'],
  capacity: { storage },
  storageClassName: 'fast',
  persistentVolumeReclaimPolicy: 'Retain',
  csi: { driver: 'disk.com', volumeHandle: 'h' },
};
const volume = create(persistentVolumes, 'one', { spec: volumeSpec, status: { phase: 'Available' } });
const user = (nodeName: string): object => ({
  spec: { nodeName, containers: [], volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  status: { phase: 'Running' },
});

/** A driver that attaches at once. */
const attach: Step = ({ server }) => {
  for (const { metadata, status } of server.all(volumeAttachments))
    if (status?.attached !== true)
      change(volumeAttachments, metadata.name ?? '', { status: { attached: true } })({ server } as never);
};

const w1 = create(nodes, 'w1', { metadata: { labels: { 'kubernetes.io/hostname': 'w1' } } });
/** Creates and removes directories on request, as kubelets do. */
const keepDirectories: Step = ({ server }) => {
  for (const node of server.all(nodes)) {
    const responses = directoryResponses(node);
    if (Object.keys(responses).length === 0) continue;
    const annotations = { ...node.metadata.annotations, ...responses };
    server.change(nodes, keyOf(node), (old) => ({ ...old, metadata: { ...old.metadata, annotations } }));
  }
};
const directoriesByName = { 'PATCH nodes': 'the directories are on the node of that name' };
const directoryClass = create(storageClasses, 'fast', {
  provisioner: directoryProvisioner,
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'WaitForFirstConsumer',
});
const directoryClaim = create(persistentVolumeClaims, 'data', {
  metadata: {
    annotations: {
      'volume.kubernetes.io/selected-node': 'w1',
      'volume.beta.kubernetes.io/storage-provisioner': directoryProvisioner,
      'volume.kubernetes.io/storage-provisioner': directoryProvisioner,
    },
  },
  spec: request,
  status: { phase: 'Pending' },
});

const snapshotsAreServed = create(customResourceDefinitions, 'volumesnapshots.snapshot.storage.k8s.io', {
  spec: {},
  status: { conditions: [{ type: 'Established', status: 'True' }] },
});
const snapshotClass = (driver: string): Step =>
  create(volumeSnapshotClasses, 'standard', {
    metadata: { annotations: { [defaultClassAnnotation]: 'true' } },
    driver,
    deletionPolicy: 'Delete',
  });
const boundTo = (volumeName: string): Step =>
  inOrder(
    create(persistentVolumeClaims, 'data', {
      metadata: { uid: 'claim-uid', annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      spec: { ...request, volumeName },
      status: { phase: 'Bound', capacity: { storage } },
    }),
    create(persistentVolumes, volumeName, {
      metadata: { annotations: { [provisionedBy]: directoryProvisioner } },
      spec: {
        ...volumeSpec,
        claimRef: { namespace: 'default', name: 'data', uid: 'claim-uid' },
        ...(volumeName === 'one'
          ? {}
          : { csi: undefined, local: { path: `${claimDirectoriesRoot}/${volumeName}` }, nodeAffinity: onlyOn('w1') }),
      },
      status: { phase: 'Bound' },
    }),
  );
const onlyOn = (node: string): object => {
  const hostname = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  return { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } };
};
/** A fake sidecar that takes snapshots immediately and deletes them when allowed. */
const takeSnapshots: Step = (cluster) => {
  for (const { metadata, status } of cluster.server.all(volumeSnapshotContents)) {
    const { name = '', finalizers = [], annotations, deletionTimestamp } = metadata;
    if (status?.readyToUse !== true)
      change(volumeSnapshotContents, name, { status: { snapshotHandle: 's', readyToUse: true } })(cluster);
    if (deletionTimestamp !== undefined && annotations?.[beingDeleted] === 'yes' && finalizers.length > 0)
      change(volumeSnapshotContents, name, { metadata: { finalizers: [] } })(cluster);
  }
};

export const storageTrials: Readonly<Record<string, ControllerTrial>> = {
  'persistentvolume-binder-controller': {
    start: inOrder(volume, claim),
    then: {
      'the claim is deleted': remove(persistentVolumeClaims, 'data'),
      'another claim is added': create(persistentVolumeClaims, 'more', { spec: request, status: { phase: 'Pending' } }),
    },
    keeps: { marks: mark(persistentVolumes, persistentVolumeClaims) },
  },
  'persistentvolume-attach-detach-controller': {
    start: inOrder(
      create(nodes, 'node-1', { spec: {}, status: {} }),
      create(persistentVolumes, 'one', {
        spec: { ...volumeSpec, claimRef: { namespace: 'default', name: 'data' } },
        status: { phase: 'Bound' },
      }),
      create(pods, 'user', user('node-1')),
    ),
    then: { 'the pod is deleted': remove(pods, 'user') },
    others: inOrder(attach, runPods),
    byName: { 'PATCH nodes': 'attachments name their node by its name, too' },
    keeps: { marks: mark(nodes, persistentVolumes, pods) },
  },
  'persistentvolume-expander-controller': {
    start: inOrder(volume, claim),
    then: {
      'the claim grows': change(persistentVolumeClaims, 'data', {
        spec: { resources: { requests: { storage: '2Gi' } } },
      }),
    },
    keeps: { marks: mark(persistentVolumes, persistentVolumeClaims) },
  },
  'folder-provisioner-controller': {
    start: inOrder(w1, directoryClass, directoryClaim),
    then: {
      'the claim is deleted': remove(persistentVolumeClaims, 'data'),
      'the claim grows': change(persistentVolumeClaims, 'data', {
        spec: { resources: { requests: { storage: '2Gi' } } },
      }),
    },
    beside: ['persistentvolume-binder-controller'],
    others: keepDirectories,
    byName: directoriesByName,
    keeps: { marks: mark(nodes, persistentVolumes, persistentVolumeClaims) },
  },
  'volumesnapshot-controller': {
    start: inOrder(
      snapshotsAreServed,
      snapshotClass('disk.com'),
      boundTo('one'),
      create(volumeSnapshots, 'first', { spec: { source: { persistentVolumeClaimName: 'data' } } }),
    ),
    then: { 'is deleted': remove(volumeSnapshots, 'first') },
    customKinds: snapshotKinds.map(kindRow),
    others: takeSnapshots,
    byName: { 'PATCH volumesnapshotcontents': "its name has the snapshot's uid" },
    keeps: { marks: mark(volumeSnapshots, volumeSnapshotContents, persistentVolumeClaims) },
  },
  'folder-snapshotter-controller': {
    start: inOrder(
      w1,
      snapshotsAreServed,
      snapshotClass(directoryProvisioner),
      boundTo('pvc-data'),
      create(volumeSnapshotContents, 'snapcontent-first', {
        metadata: { finalizers: [contentFinalizer] },
        spec: {
          driver: directoryProvisioner,
          deletionPolicy: 'Delete',
          source: { volumeHandle: 'pvc-data' },
          volumeSnapshotClassName: 'standard',
          volumeSnapshotRef: { namespace: 'default', name: 'first', uid: 'snapshot-uid' },
        },
      }),
    ),
    then: {
      'may be deleted': inOrder(
        change(volumeSnapshotContents, 'snapcontent-first', { metadata: { annotations: { [beingDeleted]: 'yes' } } }),
        remove(volumeSnapshotContents, 'snapcontent-first'),
      ),
    },
    customKinds: snapshotKinds.map(kindRow),
    others: keepDirectories,
    byName: { ...directoriesByName, 'PATCH volumesnapshotcontents': "its name has the snapshot's uid" },
    keeps: { marks: mark(nodes, volumeSnapshotContents) },
  },
  'ephemeral-volume-controller': {
    start: create(pods, 'user', {
      spec: {
        containers: [],
        volumes: [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec: request } } }],
      },
    }),
    then: { 'the claim is deleted': remove(persistentVolumeClaims, 'user-scratch') },
    others: collectGarbage,
    recreated: [pods],
    keeps: { marks: mark(pods, persistentVolumeClaims) },
  },
  'persistentvolumeclaim-protection-controller': {
    start: inOrder(claim, create(pods, 'user', user('node-1'))),
    then: {
      'the claim is deleted': remove(persistentVolumeClaims, 'data'),
      'both are deleted': inOrder(remove(persistentVolumeClaims, 'data'), remove(pods, 'user')),
    },
    others: runPods,
    keeps: { marks: mark(persistentVolumeClaims, pods) },
  },
  'persistentvolume-protection-controller': {
    start: volume,
    then: { 'is deleted': remove(persistentVolumes, 'one') },
    keeps: { marks: mark(persistentVolumes) },
  },
  'volumeattributesclass-protection-controller': {
    start: inOrder(
      create(volumeAttributesClasses, 'gold'),
      create(volumeAttributesClasses, 'silver'),
      create(persistentVolumes, 'one', { spec: { ...volumeSpec, volumeAttributesClassName: 'gold' } }),
    ),
    then: {
      'both are deleted': inOrder(remove(volumeAttributesClasses, 'gold'), remove(volumeAttributesClasses, 'silver')),
    },
    keeps: { marks: mark(volumeAttributesClasses) },
  },
  'resourceclaim-controller': {
    start: inOrder(
      create(resourceClaimTemplates, 'gpu', {
        spec: { spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } } },
      }),
      create(resourceClaims, 'shared', { metadata: { finalizers: [claimFinalizer] }, spec: {}, status: {} }),
      create(pods, 'user', {
        spec: { containers: [], resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] },
      }),
    ),
    then: { 'the pod ends': change(pods, 'user', { status: { phase: 'Succeeded' } }) },
    others: collectGarbage,
    recreated: [pods],
    keeps: { marks: mark(resourceClaims, resourceClaimTemplates, pods) },
  },
};
