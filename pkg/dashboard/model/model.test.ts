import { recordedHistory } from '../../../test/integration/dashboard/recorded-history.ts';
import { World } from '../../recording/history/cluster-state.ts';
import { modelOf, type Model } from './model.ts';
import { troublesOf } from './problems.ts';

const history = recordedHistory();
const { length } = history.changes;

/** Forwards, backwards, one by one and in leaps. */
const counts = [
  ...Array.from({ length: 150 }, (_, step) => length - step),
  ...Array.from({ length: Math.floor(length / 11) }, (_, step) => step * 11),
  ...Array.from({ length: Math.floor(length / 13) }, (_, step) => length - step * 13),
  ...Array.from({ length: 50 }, (_, step) => (step * 7919) % length),
];

test('what is kept of the moment before is what one would find anew', () => {
  let before: Model | undefined;
  for (const count of counts) {
    const world = history.worldAfter(count);
    const [model, fresh] = [modelOf(world, before), modelOf(world)];
    expect({ count, ...model }).toEqual({ count, ...fresh });
    expect(troublesOf(model)).toEqual(troublesOf(fresh));
    before = model;
  }
});

test('a change touches its own workload, and no other', () => {
  const place = history.changes.findLastIndex(({ id, verb }) => id.startsWith('pods/default/') && verb === 'update');
  const first = modelOf(history.worldAfter(place));
  const second = modelOf(history.worldAfter(place + 1), first);
  const id = history.changes[place]?.id;
  const touched = second.workloads.filter((workload) => !first.workloads.includes(workload));
  expect(touched.map(({ pods }) => pods.some((pod) => pod.id === id))).toEqual([true]);
  expect(first.workloads.length).toBeGreaterThan(5);
  expect(second.services).toBe(first.services);
  const again = troublesOf(second).filter((trouble) => trouble.workload !== touched[0]?.id);
  expect(troublesOf(first)).toEqual(expect.arrayContaining(again));
});

test('ReplicaSets that own each other are shown as two workloads', () => {
  const replicaSet = (name: string, owner: string) => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner, uid: owner, controller: true }];
    const metadata = { name, namespace: 'shop', uid: name, ownerReferences };
    return [`replicasets.apps/shop/${name}`, { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata }] as const;
  };
  const { workloads } = modelOf(new World([replicaSet('a', 'b'), replicaSet('b', 'a')]));
  expect(workloads.map(({ name }) => name)).toEqual(['a', 'b']);
});

test('pods that have terminated request nothing of their node', () => {
  const spec = { nodeName: 'n', containers: [{ name: 'c', resources: { requests: { cpu: '1' } } }] };
  const pods = ['Running', 'Failed', 'Succeeded'].map((phase) => {
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: phase, namespace: 'shop' },
      spec,
      status: { phase },
    };
    return [`pods/shop/${phase}`, pod] as const;
  });
  const world = new World([['nodes//n', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' } }], ...pods]);
  expect(modelOf(world).machines.map(({ asked }) => asked)).toEqual([1]);
});
