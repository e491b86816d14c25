import { recordedHistory } from '../../../../test/integration/dashboard/recorded-history.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { modelOf, type Model } from '../../diagnosis/model/model.ts';
import { problemsOf } from '../../diagnosis/problems.ts';

const history = recordedHistory();
const { length } = history.changes;
const options = { now: history.changes.at(-1)?.at ?? 0 };

/** Step forward and backward, by one change and by many. */
const counts = [
  ...Array.from({ length: 150 }, (_, step) => length - step),
  ...Array.from({ length: Math.floor(length / 11) }, (_, step) => step * 11),
  ...Array.from({ length: Math.floor(length / 13) }, (_, step) => length - step * 13),
  ...Array.from({ length: 50 }, (_, step) => (step * 7919) % length),
];

test('an incremental update equals a model built from scratch', () => {
  let before: Model | undefined;
  for (const count of counts) {
    const cluster = history.stateAfter(count);
    const [model, fresh] = [modelOf(cluster, before), modelOf(cluster)];
    expect({ count, ...model }).toEqual({ count, ...fresh });
    expect(problemsOf(model, options)).toEqual(problemsOf(fresh, options));
    before = model;
  }
});

test('a change rebuilds only the affected workload', () => {
  const index = history.changes.findLastIndex(({ id, verb }) => id.startsWith('pods/default/') && verb === 'update');
  const first = modelOf(history.stateAfter(index));
  const second = modelOf(history.stateAfter(index + 1), first);
  const id = history.changes[index]?.id;
  const touched = second.workloads.filter((workload) => !first.workloads.includes(workload));
  expect(touched.map(({ pods }) => pods.some((pod) => pod.id === id))).toEqual([true]);
  expect(first.workloads.length).toBeGreaterThan(5);
  expect(second.services).toBe(first.services);
  const again = problemsOf(second, options).filter((problem) => problem.workload !== touched[0]?.id);
  expect(problemsOf(first, options)).toEqual(expect.arrayContaining(again));
});

test('ReplicaSets that own each other are shown as two workloads', () => {
  const replicaSet = (name: string, owner: string) => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner, uid: owner, controller: true }];
    const metadata = { name, namespace: 'shop', uid: name, ownerReferences };
    return [`replicasets.apps/shop/${name}`, { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata }] as const;
  };
  const { workloads } = modelOf(new ClusterState([replicaSet('a', 'b'), replicaSet('b', 'a')]));
  expect(workloads.map(({ name }) => name)).toEqual(['a', 'b']);
});

test("terminated pods do not count toward a node's requests", () => {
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
  const cluster = new ClusterState([
    ['nodes//n', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' } }],
    ...pods,
  ]);
  expect(modelOf(cluster).nodes.map(({ requestedCpu: requested }) => requested)).toEqual([1]);
});
