import { headlineOf } from './headline.ts';
import type { Model } from '../../diagnosis/model/model.ts';
import type { Problem } from '../../diagnosis/problems.ts';

const cluster = (...workloads: readonly (readonly [kind: string, ready: number, wanted: number])[]): Model =>
  ({ workloads: workloads.map(([kind, ready, wanted]) => ({ kind, ready, wanted })) }) as unknown as Model;
const problem = {} as Problem;

test.each([
  [cluster(), [], 'No workloads'],
  [cluster(['Deployment', 2, 2]), [], 'No problems found'],
  // A completed Job has no ready pods, which is expected.
  [cluster(['Deployment', 2, 2], ['Job', 0, 1]), [], 'No problems found'],
  [cluster(['Deployment', 1, 2], ['DaemonSet', 0, 3]), [], '4 pods are not ready yet'],
  [cluster(['Deployment', 1, 2]), [problem], '1 problem'],
  [cluster(), [problem, problem, { severity: 'note' } as Problem], '2 problems, 1 note'],
  [cluster(['Deployment', 0, 0]), [{ severity: 'note' } as Problem], 'No problems found'],
])('%#: summarizes the cluster', (model, problems, text) => {
  expect(headlineOf(model, problems).en).toBe(text);
});
