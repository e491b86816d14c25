import { defaultFeatures } from '../../api/testing/default-features.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import { ClusterCache } from '../cluster-cache.ts';
import { unschedulableMessage, scheduleOne } from '../cycle.ts';
import { volumesOf } from '../testing/volume-view.ts';
import { defaultPlugins } from './registry.ts';
import { planVolumes, volumeRestrictions } from './volume-binding.ts';

const hosts = ['w1', 'w2'];
const nodes = hosts.map(
  (name) =>
    ({
      metadata: { name, labels: { 'kubernetes.io/hostname': name } },
      spec: {},
      status: { allocatable: { cpu: '4', memory: '4Gi', pods: '9' } },
    }) as unknown as Node,
);
const classes = [
  ['local', 'kubernetes.io/no-provisioner'],
  ['made', 'p.example.com'],
  ['near', 'p.example.com'],
].map(
  ([name, provisioner]) =>
    ({
      metadata: { name },
      provisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
      ...(name === 'near'
        ? { allowedTopologies: [{ matchLabelExpressions: [{ key: 'kubernetes.io/hostname', values: ['w2'] }] }] }
        : {}),
    }) as unknown as StorageClass,
);

function localVolume(name: string, host: string, size = '1Gi', spec: object = {}): PersistentVolume {
  const nodeAffinity = {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [host] }] }],
    },
  };
  return {
    metadata: { name },
    spec: {
      storageClassName: 'local',
      capacity: { storage: size },
      accessModes: ['ReadWriteOnce'],
      nodeAffinity,
      ...spec,
    },
    status: { phase: 'Available' },
  } as unknown as PersistentVolume;
}

function claim(
  name: string,
  spec: object,
  metadata: object = {},
  status: object = { phase: 'Pending' },
): PersistentVolumeClaim {
  return {
    metadata: { name, namespace: 'x', uid: name, ...metadata },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
    status,
  } as unknown as PersistentVolumeClaim;
}

function user(...claimNames: readonly string[]): Pod {
  return {
    metadata: { name: 'p', namespace: 'x', uid: 'p' },
    spec: {
      containers: [],
      volumes: claimNames.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } })),
    },
    status: {},
  } as unknown as Pod;
}

const bound = { metadata: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } }, status: { phase: 'Bound' } };
const boundTo = (name: string, volumeName: string, spec: object = {}): PersistentVolumeClaim =>
  claim(name, { volumeName, ...spec }, bound.metadata, bound.status);

/** Returns the chosen node and the objects to write, or the message if no node fits. */
function place(pod: Pod, there: Parameters<typeof volumesOf>[0], others: readonly Pod[] = []): string {
  const volumes = volumesOf({ classes, ...there });
  const cache = new ClusterCache({ namespaceLabels: () => ({}), serviceSelectors: () => [], volumes }, defaultFeatures);
  for (const node of nodes) cache.setNode(node);
  for (const other of others)
    cache.setPod({ ...other, metadata: { ...other.metadata, name: 'other' }, spec: { ...other.spec, nodeName: 'w1' } });
  const snapshot = cache.snapshot();
  const result = scheduleOne(pod, snapshot, defaultPlugins, new SeededRandom(1));
  if (result.kind === 'none')
    return unschedulableMessage(result.nodeCount, result.explanation.refusals, result.everywhere);
  const plan = planVolumes(pod, result.nodeName, snapshot);
  const written = [
    ...plan.volumes.map(({ metadata, spec }) => `${metadata.name ?? ''} for ${spec.claimRef?.name ?? ''}`),
    ...plan.claims.map(
      ({ metadata }) =>
        `${metadata.name ?? ''} on ${metadata.annotations?.['volume.kubernetes.io/selected-node'] ?? ''}`,
    ),
  ];
  return [result.nodeName, ...written].join(', ');
}

test.each<[string, Pod, Parameters<typeof volumesOf>[0], string]>([
  ['no such claim', user('c'), {}, '0/2 nodes are available: persistentvolumeclaim "c" not found. not found'],
  [
    'a claim that the binder has not served',
    user('c'),
    { claims: [claim('c', { storageClassName: '' })] },
    '0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found',
  ],
  [
    'a claim on its way out',
    user('c'),
    { claims: [claim('c', {}, { deletionTimestamp: '2020-01-01T00:00:00Z' })] },
    '0/2 nodes are available: persistentvolumeclaim "c" is being deleted. not found',
  ],
  ['where its volume is', user('c'), { claims: [boundTo('c', 'v')], volumes: [localVolume('v', 'w2')] }, 'w2'],
  [
    'a volume on no node',
    user('c'),
    { claims: [boundTo('c', 'v')], volumes: [localVolume('v', 'gone')] },
    "0/2 nodes are available: 2 node(s) didn't match PersistentVolume's node affinity.",
  ],
  [
    'a volume that is no more',
    user('c'),
    { claims: [boundTo('c', 'v')] },
    '0/2 nodes are available: 2 node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s).',
  ],
  [
    'where both claims find one',
    user('c', 'd'),
    {
      claims: [claim('c', { storageClassName: 'local' }), claim('d', { storageClassName: 'local' })],
      volumes: [localVolume('a', 'w1'), localVolume('b', 'w2'), localVolume('e', 'w2', '2Gi')],
    },
    'w2, b for c, e for d',
  ],
  [
    'nothing to be had',
    user('c'),
    { claims: [claim('c', { storageClassName: 'local' })], volumes: [localVolume('a', 'w1', '1Mi')] },
    "0/2 nodes are available: 2 node(s) didn't find available persistent volumes to bind.",
  ],
  ['where one may be made', user('c'), { claims: [claim('c', { storageClassName: 'near' })] }, 'w2, c on w2'],
  [
    'where one is being made',
    user('c'),
    {
      claims: [
        claim('c', { storageClassName: 'made' }, { annotations: { 'volume.kubernetes.io/selected-node': 'w1' } }),
      ],
    },
    'w1, c on w1',
  ],
])('%s', (_, pod, there, expected) => {
  expect(place(pod, there)).toBe(expected);
});

test('ReadWriteOncePod claims', () => {
  const there = {
    claims: [boundTo('c', 'v', { accessModes: ['ReadWriteOncePod'] })],
    volumes: [localVolume('v', 'w2')],
  };
  expect(place(user('c'), there)).toBe('w2');
  expect(place(user('c'), there, [user('c')])).toBe(
    '0/2 nodes are available: 2 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod.',
  );
});

test('counts the users of a ReadWriteOncePod claim, and discounts preemption victims', () => {
  const volumes = volumesOf({ claims: [boundTo('c', 'v', { accessModes: ['ReadWriteOncePod'] })] });
  const cache = new ClusterCache({ namespaceLabels: () => ({}), serviceSelectors: () => [], volumes }, defaultFeatures);
  for (const node of nodes) cache.setNode(node);
  let looks = 0;
  const using = user('c').spec.volumes ?? [];
  const other = {
    metadata: { name: 'other', namespace: 'x', uid: 'other' },
    spec: {
      nodeName: 'w1',
      containers: [],
      get volumes() {
        looks += 1;
        return using;
      },
    },
    status: {},
  } as unknown as Pod;
  cache.setPod(other);
  const snapshot = cache.snapshot();
  const { preFilter, whatIf, filter } = volumeRestrictions;
  const { state } = preFilter?.(user('c'), snapshot) ?? {};
  looks = 0;
  const verdicts = snapshot.nodes.map((node) => filter?.(user('c'), node, state, snapshot).kind);
  expect([verdicts, looks]).toEqual([['unschedulable', 'unschedulable'], 0]);
  const without = whatIf?.copy(state);
  const [node] = snapshot.nodes;
  if (node === undefined) throw new Error('there is no node');
  whatIf?.change(without, user('c'), { pod: other, node, by: -1 }, snapshot);
  expect(filter?.(user('c'), node, without, snapshot).kind).toBe('fits');
  expect(filter?.(user('c'), node, state, snapshot).kind).toBe('unschedulable');
});
