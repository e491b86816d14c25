import type { Node } from '../../generated/types/core-v1.ts';
import { directoryProvisioner, provisionedBy, removalAnnotation, removalsOf } from '../../api/claim-directories.ts';
import { copiesOf, copyAnnotation, copyText } from '../../api/directory-copies.ts';
import { aborted } from '../../base/signals.ts';
import type { Resource } from '../../client/resource.ts';
import {
  customResourceDefinitions,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  storageClasses,
} from '../../client/resources.ts';
import { kindRow } from '../../client/testing/kind-row.ts';
import {
  volumeGroupSnapshotClasses,
  volumeGroupSnapshotContents,
  volumeGroupSnapshots,
} from '../snapshot/group-types.ts';
import { directorySnapshotterController } from '../snapshot/directory-snapshotter.ts';
import { snapshotDirectories } from '../snapshot/snapshot-directories.ts';
import { volumeSnapshotController } from '../snapshot/snapshot-controller.ts';
import {
  defaultClassAnnotation,
  type VolumeSnapshot,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from '../snapshot/types.ts';
import type { ControllerFactory } from '../contracts.ts';
import { volumeBinderController } from '../volume/binder-controller.ts';
import { directoryProvisionerController } from '../volume/directory-provisioner.ts';
import { type ControllerRig, withRig } from './rig.ts';

/** The time at which the rig's node reports its copies as complete. */
export const copiedAtMs = 1_700_000_000_000;

export const snapshotKinds: readonly Resource[] = [
  volumeSnapshots,
  volumeSnapshotContents,
  volumeSnapshotClasses,
  volumeGroupSnapshots,
  volumeGroupSnapshotContents,
  volumeGroupSnapshotClasses,
];

/** Returns the annotations that a kubelet responds with, without touching any directory. A copy of `pvc-full` fails. */
export function directoryResponses({ metadata }: Node): Readonly<Record<string, string>> {
  const removals = removalsOf(metadata.annotations);
  return Object.fromEntries([
    ...[...removals].flatMap(([directory, state]) =>
      state.kind === 'requested' ? [[removalAnnotation(directory), 'done']] : [],
    ),
    ...[...copiesOf(metadata.annotations)].flatMap(([directory, { source, state }]) => {
      if (state.kind !== 'requested' || removals.has(directory)) return [];
      const response =
        source === 'pvc-full'
          ? { kind: 'failed' as const, message: 'cp: No space left on device' }
          : { kind: 'done' as const, atMs: copiedAtMs };
      return [[copyAnnotation(directory), copyText({ source, state: response })]];
    }),
  ]) as Readonly<Record<string, string>>;
}

const kubelets: ControllerFactory = ({ informers, client }) => {
  informers.informer(nodes).onChange(({ object, kind }) => {
    if (kind === 'deleted') return;
    const responses = directoryResponses(object);
    if (Object.keys(responses).length > 0)
      void client.patch(
        nodes,
        { name: object.metadata.name },
        { type: 'merge', body: { metadata: { annotations: responses } } },
      );
  });
  return { name: 'kubelets', run: aborted };
};

/** Seeds a claim that is bound to the volume `pvc-UID`, a directory on w1 unless `volumeSpec` overrides it. */
export function seedBoundClaim(rig: ControllerRig, name: string, volumeSpec?: object, size = '1Gi'): void {
  const [volume, claimRef] = [`pvc-${name}`, { kind: 'PersistentVolumeClaim', namespace: 'ns', name, uid: name }];
  const affinity = { key: 'kubernetes.io/hostname', operator: 'In', values: ['w1'] };
  const directory = {
    local: { path: `/var/lib/coxswain/volumes/${volume}` },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [affinity] }] } },
  };
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: 'standard' };
  rig.server.seed(persistentVolumes, {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: {
      name: volume,
      ...(volumeSpec === undefined && { annotations: { [provisionedBy]: directoryProvisioner } }),
    },
    spec: { ...common, capacity: { storage: size }, claimRef, ...(volumeSpec ?? directory) },
    status: { phase: 'Bound' },
  });
  rig.server.seed(persistentVolumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'ns', uid: name, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
    spec: { ...common, resources: { requests: { storage: size } }, volumeName: volume },
    status: { phase: 'Bound', capacity: { storage: size } },
  });
}

export function seedSnapshot(rig: ControllerRig, name: string, spec: VolumeSnapshot['spec']): void {
  rig.server.seed(volumeSnapshots, {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshot',
    metadata: { name, namespace: 'ns', uid: name },
    spec,
  });
}

export function seedSnapshotClass(rig: ControllerRig, name: string, more: object = {}): void {
  rig.server.seed(volumeSnapshotClasses, {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshotClass',
    metadata: { name, annotations: { [defaultClassAnnotation]: 'true' } },
    driver: directoryProvisioner,
    deletionPolicy: 'Delete',
    ...more,
  });
}

/** Seeds an established CRD. */
export function seedDefinition(rig: ControllerRig, name: string): void {
  rig.server.seed(customResourceDefinitions, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name },
    spec: {},
    status: { conditions: [{ type: 'Established', status: 'True' }] },
  });
}

/** Runs all controllers of volumes and snapshots with one node, the class `standard` and the claim `data` with 1Gi. */
export async function withSnapshots(body: (rig: ControllerRig) => Promise<void>): Promise<void> {
  const run = async (rig: ControllerRig): Promise<void> => {
    rig.server.seed(nodes, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'w1', labels: { 'kubernetes.io/hostname': 'w1' } },
      spec: {},
      status: {},
    });
    rig.server.seed(storageClasses, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'standard' },
      provisioner: directoryProvisioner,
      reclaimPolicy: 'Delete',
      volumeBindingMode: 'WaitForFirstConsumer',
    });
    seedSnapshotClass(rig, 'standard');
    seedBoundClaim(rig, 'data');
    seedDefinition(rig, 'volumesnapshots.snapshot.storage.k8s.io');
    await body(rig);
  };
  const controllers = [
    volumeBinderController,
    directoryProvisionerController([snapshotDirectories]),
    volumeSnapshotController,
    directorySnapshotterController,
    kubelets,
  ];
  await withRig(controllers, run, snapshotKinds.map(kindRow));
}
