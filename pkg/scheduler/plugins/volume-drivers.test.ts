import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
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
import { defaultPlugins, pluginsOf } from './registry.ts';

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
function place(
  pod: Pod,
  there: Parameters<typeof volumesOf>[0],
  others: readonly Pod[] = [],
  plugins = defaultPlugins,
): string {
  const cache = new ClusterCache(
    {
      namespaceLabels: () => ({}),
      serviceSelectors: () => [],
      volumes: volumesOf({ classes, ...there }),
    },
    defaultFeatures,
  );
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
  const result = scheduleOne(pod, cache.snapshot(), plugins, new SeededRandom(1));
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

describe('in 1.37', () => {
  const features = featuresOfVersion('1.37');
  const plugins = pluginsOf(defaultPlugins, {}, features);
  const packing = pluginsOf(
    defaultPlugins,
    {
      storageShape: [
        { utilization: 0, score: 0 },
        { utilization: 100, score: 10 },
      ],
    },
    features,
  );

  test('a driver can exclude the nodes where it is not installed', () => {
    const drivers = reportsCapacity.map((driver) => ({ ...driver, spec: { preventPodSchedulingIfMissing: true } }));
    const there = { claims: [claim('a', 'va')], volumes: [volume('va')], drivers };
    expect(place(user('p', 'a'), there, [], plugins)).toBe(
      '0/2 nodes are available: 2 d CSI driver is not installed on the node.',
    );
    for (const name of ['w1', 'w2'])
      expect(place(user('p', 'a'), { ...there, csiNodes: [limit(name, 9)] }, [], plugins)).toBe(name);
    expect(place(user('p', 'a'), { ...there, drivers: reportsCapacity }, [], plugins)).toMatch(/^w/);
    expect(place(user('p', 'a'), there, [], pluginsOf(defaultPlugins, {}, featuresOfVersion('1.36')))).toMatch(/^w/);
  });

  test.each([
    ['9Gi', '6Gi', 'w1', 'w2'],
    ['6Gi', '9Gi', 'w2', 'w1'],
  ])('with %s and %s of capacity, %s is preferred, or %s with a rising shape', (a, b, spread, packed) => {
    const there = {
      claims: [claim('a', '', '5Gi')],
      drivers: reportsCapacity,
      capacities: [capacity('a', a), capacity('b', b)],
    };
    expect([plugins, packing].map((each) => place(user('p', 'a'), there, [], each))).toEqual([spread, packed]);
  });

  test('existing volumes are scored by their size', () => {
    const available = (where: string, storage: string): PersistentVolume => ({
      ...volume(where),
      spec: {
        storageClassName: 'made',
        capacity: { storage },
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zone, operator: 'In', values: [where] }] }] },
        },
      },
      status: { phase: 'Available' },
    });
    const there = { claims: [claim('a', '', '5Gi')], volumes: [available('a', '6Gi'), available('b', '9Gi')] };
    expect([plugins, packing].map((each) => place(user('p', 'a'), there, [], each))).toEqual(['w2', 'w1']);
  });
});
