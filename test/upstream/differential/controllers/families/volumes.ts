import type { JsonObject } from '../../../../../pkg/base/json.ts';
import type { Dice } from '../../generate/dice.ts';
import {
  create,
  drawSteps,
  type HistoryStep,
  hurry,
  patch,
  remove,
  report,
  setSpec,
  settle,
  start,
  stop,
} from '../history.ts';
import { claimSpec, createNode, hostnameLabel, onNode, podSpec } from './shared-steps.ts';

const driver = '$ns.example.test';
const storageClassName = '$ns';

function accessModes(dice: Dice): readonly string[] {
  return [dice.pick(['ReadWriteOnce', 'ReadWriteOnce', 'ReadWriteOnce', 'ReadWriteMany', 'ReadWriteOncePod'])];
}

function createVolume(dice: Dice, index: number): HistoryStep {
  const onOneNode = { key: hostnameLabel, operator: 'In', values: [`$ns-n${dice.int(0, 1)}`] };
  const spec = {
    storageClassName,
    capacity: { storage: `${index + 1}Gi` },
    accessModes: accessModes(dice),
    csi: { driver, volumeHandle: `v${index}` },
    persistentVolumeReclaimPolicy: dice.pick(['Retain', 'Delete']),
    ...dice.some({ volumeMode: 'Block', claimRef: { namespace: '$ns', name: `c${dice.int(0, 2)}` } }, 0.12),
    ...dice.some({ nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onOneNode] }] } } }),
  };
  return create('PersistentVolume', `$ns-v${index}`, { spec }, { labels: { tier: dice.pick(['a', 'b']) } });
}

function createClaim(dice: Dice, index: number): HistoryStep {
  const wishes = dice.some({ volumeName: `$ns-v${dice.int(0, 3)}`, selector: { matchLabels: { tier: 'a' } } }, 0.15);
  const spec = claimSpec(dice.pick(['1Gi', '1Gi', '2Gi', '9Gi']), {
    storageClassName,
    accessModes: accessModes(dice),
    ...wishes,
  });
  return create('PersistentVolumeClaim', `c${index}`, { spec });
}

function createPod(dice: Dice, index: number): HistoryStep {
  const named = { persistentVolumeClaim: { claimName: dice.pick(['c0', 'c0', 'c0', 'c1', 'c1', 'c2']) } };
  const ephemeral = { ephemeral: { volumeClaimTemplate: { spec: claimSpec('1Gi', { storageClassName }) } } };
  const volume = { name: 'data', ...(dice.chance(0.85) ? named : ephemeral) };
  const spec = podSpec(
    { ...onNode(dice.int(0, 1)), volumes: [volume] },
    { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  );
  return create('Pod', `p${index}`, { spec });
}

function createStorageNode(dice: Dice, index: number): readonly HistoryStep[] {
  const drivers = [{ name: driver, nodeID: `n${index}`, ...dice.some({ allocatable: { count: 1 } }) }];
  return [
    createNode(index, { annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' } }),
    create('CSINode', `$ns-n${index}`, { spec: { drivers } }),
  ];
}

export function volumes(dice: Dice): readonly HistoryStep[] {
  const any = (): number => dice.int(0, 3);
  const storageClass = {
    provisioner: dice.pick(['kubernetes.io/no-provisioner', driver, driver]),
    volumeBindingMode: dice.pick(['Immediate', 'WaitForFirstConsumer']),
    allowVolumeExpansion: dice.chance(0.7),
  };
  const volumeSetting = (): JsonObject =>
    dice.pick([
      { claimRef: null },
      { claimRef: { uid: null } },
      { capacity: { storage: '12Gi' } },
      { persistentVolumeReclaimPolicy: dice.pick(['Retain', 'Delete']) },
    ]);
  const forceDeletion = [
    remove('PersistentVolume', 0),
    patch('PersistentVolume', 0, { metadata: { finalizers: null } }),
  ];
  return [
    ...hurry(
      ...createStorageNode(dice, 0),
      ...createStorageNode(dice, 1),
      create('CSIDriver', driver, { spec: { attachRequired: dice.chance(0.6) } }),
      create('StorageClass', storageClassName, storageClass),
      ...dice.subset([0, 1, 2]).map((index) => createVolume(dice, index)),
    ),
    settle,
    createClaim(dice, 0),
    ...drawSteps(dice, 12, [
      [1, () => start],
      [2, () => stop],
      [5, () => ({ do: 'drive' })],
      [2, () => createVolume(dice, any())],
      [3, () => createClaim(dice, dice.int(0, 2))],
      [5, () => createPod(dice, any())],
      [2, () => remove('Pod', any())],
      [1, () => report(any(), { phase: 'Succeeded' })],
      [2, () => remove('PersistentVolumeClaim', any())],
      [1, () => (dice.chance(0.5) ? remove('PersistentVolume', any()) : forceDeletion)],
      [2, () => setSpec('PersistentVolume', any(), volumeSetting())],
      [
        2,
        () =>
          setSpec('PersistentVolumeClaim', any(), { resources: { requests: { storage: dice.pick(['3Gi', '12Gi']) } } }),
      ],
    ]),
  ];
}
