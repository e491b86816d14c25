import { SeededRandom } from '../../base/random.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
} from '../../generated/types/storage-v1.ts';
import { ClusterCache } from '../cluster-cache.ts';
import { unschedulableMessage, scheduleOne } from '../cycle.ts';
import { volumesOf } from '../testing/volume-view.ts';
import { defaultPlugins } from './registry.ts';

const zone = 'topology.kubernetes.io/zone';

function claim(name: string, volumeName = '', size = '1Gi'): PersistentVolumeClaim {
  const annotations = volumeName === '' ? {} : { 'pv.kubernetes.io/bind-completed': 'yes' };
  return {
    metadata: { name, namespace: 'x', uid: name, annotations },
    spec: { volumeName, storageClassName: 'made', resources: { requests: { storage: size } } },
    status: { phase: volumeName === '' ? 'Pending' : 'Bound' },
  } as unknown as PersistentVolumeClaim;
}

const volume = (name: string, labels = {}): PersistentVolume =>
  ({
    metadata: { name, labels },
    spec: { csi: { driver: 'd', volumeHandle: name } },
    status: { phase: 'Bound' },
  }) as unknown as PersistentVolume;

function user(name: string, ...claims: readonly string[]): Pod {
  return {
    metadata: { name, namespace: 'x', uid: name },
    spec: {
      containers: [],
      volumes: claims.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
    },
    status: {},
  } as unknown as Pod;
}

/** Schedules a pod onto w1 in zone a, which runs the other pods, or w2 in zone b. Returns the node or the reason. */
function place(pod: Pod, there: Parameters<typeof volumesOf>[0], others: readonly Pod[] = []): string {
  const cache = new ClusterCache({
    namespaceLabels: () => ({}),
    serviceSelectors: () => [],
    volumes: volumesOf({ classes, ...there }),
  });
  for (const [name, where] of [
    ['w1', 'a'],
    ['w2', 'b'],
  ] as const)
    cache.setNode({
      metadata: { name, labels: { [zone]: where } },
      spec: {},
      status: { allocatable: { cpu: '4', memory: '4Gi', pods: '9' } },
    } as unknown as Node);
  for (const other of others) cache.setPod({ ...other, spec: { ...other.spec, nodeName: 'w1' } });
  const result = scheduleOne(pod, cache.snapshot(), defaultPlugins, new SeededRandom(1));
  return result.kind === 'none'
    ? unschedulableMessage(result.nodeCount, result.explanation.refusals, result.everywhere)
    : result.nodeName;
}

const classes = [
  { metadata: { name: 'made' }, provisioner: 'd', volumeBindingMode: 'WaitForFirstConsumer' },
] as unknown as readonly StorageClass[];
const limit = (name: string, count: number): CSINode =>
  ({
    metadata: { name },
    spec: { drivers: [{ name: 'd', nodeID: name, allocatable: { count } }] },
  }) as unknown as CSINode;
const capacity = (where: string, amount: string): CSIStorageCapacity =>
  ({
    metadata: { name: where, namespace: 'x' },
    storageClassName: 'made',
    nodeTopology: { matchLabels: { [zone]: where } },
    capacity: amount,
  }) as unknown as CSIStorageCapacity;
const reportsCapacity = [
  { metadata: { name: 'd' }, spec: { storageCapacity: true } },
] as unknown as readonly CSIDriver[];

test("enforces the driver's volume limit per node, counting a shared volume once", () => {
  const there = {
    claims: [claim('a', 'va'), claim('b', 'vb'), claim('c')],
    volumes: [volume('va'), volume('vb')],
    csiNodes: [limit('w1', 1), limit('w2', 0)],
  };
  expect(place(user('p', 'a'), there)).toBe('w1');
  expect(place(user('p', 'a'), there, [user('q', 'a')])).toBe('w1');
  for (const name of ['b', 'c'])
    expect(place(user('p', name), there, [user('q', 'a')])).toBe(
      '0/2 nodes are available: 2 node(s) exceed max volume count.',
    );
});

test('a volume counts until it is detached, even after its last pod is gone', () => {
  const there = {
    claims: [claim('a', 'va'), claim('b', 'vb')],
    volumes: [volume('va'), volume('vb')],
    csiNodes: [limit('w1', 1), limit('w2', 0)],
    attachments: [
      { metadata: { name: 'x' }, spec: { attacher: 'd', nodeName: 'w1', source: { persistentVolumeName: 'va' } } },
    ] as unknown as readonly VolumeAttachment[],
  };
  expect(place(user('p', 'b'), there)).toBe('0/2 nodes are available: 2 node(s) exceed max volume count.');
  expect(place(user('p', 'a'), there)).toBe('w1');
});

test('a volume is provisioned where its driver has capacity', () => {
  const there = { claims: [claim('a', '', '5Gi')], capacities: [capacity('a', '1Gi'), capacity('b', '9Gi')] };
  expect(place(user('p', 'a'), { ...there, drivers: reportsCapacity })).toBe('w2');
  expect(place(user('p', 'a'), { ...there, drivers: reportsCapacity, capacities: [capacity('a', '1Gi')] })).toBe(
    '0/2 nodes are available: 2 node(s) did not have enough free storage.',
  );
});

test('a volume with a zone label is used only in that zone', () => {
  const there = (where: string): Parameters<typeof volumesOf>[0] => ({
    claims: [claim('a', 'va')],
    volumes: [volume('va', { [zone]: where })],
  });
  expect(place(user('p', 'a'), there('b'))).toBe('w2');
  expect(place(user('p', 'a'), there('c__d'))).toBe('0/2 nodes are available: 2 node(s) had no available volume zone.');
});
