import { headlineOf } from './headline.ts';
import type { Model } from './model.ts';
import type { Problem } from './problems.ts';

const cluster = (...workloads: readonly (readonly [kind: string, ready: number, wanted: number])[]): Model =>
  ({ workloads: workloads.map(([kind, ready, wanted]) => ({ kind, ready, wanted })) }) as unknown as Model;
const problem = {} as Problem;

test.each([
  [cluster(), [], 'Nothing runs yet'],
  [cluster(['Deployment', 2, 2]), [], 'Everything runs'],
  // A Job that is done has no ready pods, and nobody waits for any.
  [cluster(['Deployment', 2, 2], ['Job', 0, 1]), [], 'Everything runs'],
  [cluster(['Deployment', 1, 2], ['DaemonSet', 0, 3]), [], '4 pods are not ready yet'],
  [cluster(['Deployment', 1, 2]), [problem], '1 thing needs you'],
])('%#: how a cluster is, in a few words', (model, problems, text) => {
  expect(headlineOf(model, problems).en).toBe(text);
});
