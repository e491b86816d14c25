import * as fc from 'fast-check';
import type { Pod } from '../../generated/types/core-v1.ts';
import { PodIndex } from './pod-index.ts';

const podWith = (labels: Record<string, string>) =>
  ({ metadata: { labels }, spec: { containers: [] } }) as unknown as Pod;
const selecting = (labels: Record<string, string>) => ({
  key: JSON.stringify(labels),
  labels: Object.entries(labels),
  matches: jest.fn(({ metadata }: Pod) =>
    Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value),
  ),
});

test('counts by label equal those from all pods, whenever a selection is first used', async () => {
  const value = fc.constantFrom('x', 'y');
  const labels = fc.record({ app: value, tier: value }, { requiredKeys: [] });
  const step = fc.record({ action: fc.constantFrom('add', 'add', 'remove', 'count'), nodeIndex: fc.nat(2), labels });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const nodes = [0, 1, 2].map(() => ({ pods: [] as Pod[] }));
      const index = new PodIndex();
      index.reset(nodes);
      for (const { action, nodeIndex, labels } of steps) {
        const { pods } = nodes[nodeIndex] as (typeof nodes)[0];
        if (action === 'add') index.change(pods[pods.push(podWith(labels)) - 1] as Pod, nodeIndex, 1);
        else if (action === 'remove' && pods.length > 0) index.change(pods.shift() as Pod, nodeIndex, -1);
        else {
          const selection = selecting(labels);
          const expected = nodes.map((node, at) => [at, node.pods.filter(selection.matches).length] as const);
          expect(index.matching(selection)).toEqual(new Map(expected.filter(([, count]) => count > 0)));
        }
      }
    }),
  );
});

test("a workload's selection tests no pods of other nodes, and no later pods of other workloads", () => {
  const nodes = Array.from({ length: 100 }, (_, n) => ({ pods: [podWith({ tier: 'web', app: `app-${n}` })] }));
  const index = new PodIndex();
  index.reset(nodes);
  const selection = selecting({ tier: 'web', app: 'app-7' });
  expect(index.matching(selection)).toEqual(new Map([[7, 1]]));
  index.change(podWith({ tier: 'web', app: 'other' }), 7, 1);
  expect(selection.matches).toHaveBeenCalledTimes(1);
});

test('selections with more label keys than are indexed are still counted', () => {
  const keys = Array.from({ length: 50 }, (_, n) => `key-${n}`);
  const index = new PodIndex();
  index.reset(keys.map((key) => ({ pods: [podWith({ [key]: 'x' })] })));
  for (const [nodeIndex, key] of keys.entries())
    expect(index.matching(selecting({ [key]: 'x' }))).toEqual(new Map([[nodeIndex, 1]]));
});
