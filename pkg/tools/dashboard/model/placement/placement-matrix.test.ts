import type { ApiObject } from '../../../../client/resource.ts';
import type { Pod } from '../../../../generated/types/core-v1.ts';
import { ClusterState } from '../../../history/cluster-state.ts';
import { modelOf, type Model } from '../../../diagnosis/model/model.ts';
import { placementMatrix } from './placement-matrix.ts';

const node = (name: string, spec: object = {}, labels: object = {}): ApiObject =>
  ({
    kind: 'Node',
    metadata: { name, labels },
    spec,
    status: { allocatable: { cpu: '2', memory: '4Gi', pods: '10' } },
  }) as unknown as ApiObject;

const clusterOf = (nodes: readonly ApiObject[]): Model =>
  modelOf(new ClusterState(nodes.map((own) => [`nodes//${own.metadata.name}`, own])));

const pod = {
  metadata: { name: 'x' },
  spec: {
    nodeSelector: { disk: 'ssd' },
    containers: [{ name: 'a', resources: { requests: { cpu: '3', memory: '1Gi' } } }],
  },
} as unknown as Pod;

const model = clusterOf([
  node('cp-1', { taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }] }),
  node('worker-1', { unschedulable: true }, { disk: 'ssd' }),
  node('worker-2', { taints: [{ key: 'team', value: 'red', effect: 'NoExecute' }] }, { disk: 'ssd' }),
]);

test('evaluates the filters for each node from the API objects', () => {
  const { columns, rows, isReported } = placementMatrix(pod, model, undefined);
  expect(isReported).toBe(false);
  expect(columns.map(({ title }) => title.en)).toEqual([
    'Schedulable',
    'Taints tolerated',
    'Has disk=ssd',
    'Has 3 CPU free',
  ]);
  expect(rows.map(({ nodes, cells }) => [nodes[0], ...cells.map((cell) => cell?.en)])).toEqual([
    ['cp-1', undefined, 'control-plane taint', 'no disk=ssd', 'only 2 CPU free'],
    ['worker-1', 'cordoned', undefined, undefined, 'only 2 CPU free'],
    ['worker-2', undefined, 'taint team=red', undefined, 'only 2 CPU free'],
  ]);
});

test("prefers the scheduler's result, which may include other filters", () => {
  const refusals = {
    'worker-1': { InterPodAffinity: ["node(s) didn't match pod anti-affinity rules"], Own: ['node(s) too old'] },
  };
  const { columns, rows } = placementMatrix(pod, model, { message: '', refusals, scores: {} });
  expect(columns.map(({ filter }) => filter).slice(4)).toEqual(['InterPodAffinity', 'Own']);
  expect(rows[1]?.cells.map((cell) => cell?.en)).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
    'anti-affinity conflict',
    'too old',
  ]);
});

test('does not show a filter as passed if the scheduler stopped before it', () => {
  const refusals = { 'cp-1': { TaintToleration: ['node(s) had untolerated taint(s)'] } };
  const { rows } = placementMatrix(pod, model, { message: '', refusals, scores: {} });
  expect(rows[0]?.cells.at(-1)?.en).toBe('only 2 CPU free');
});

test('groups many nodes that fail for the same reasons', () => {
  const large = clusterOf(
    Array.from({ length: 500 }, (_, place) => node(`n-${place}`, {}, place < 3 ? { disk: 'ssd' } : {})),
  );
  const { rows } = placementMatrix(pod, large, undefined);
  expect(rows.map(({ nodes }) => nodes.length)).toEqual([3, 497]);
});
