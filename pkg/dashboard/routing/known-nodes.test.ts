import type { Model } from '../model/model.ts';
import { knownNodes } from './known-nodes.ts';

const names = (nodes: readonly string[], ofPods: readonly string[]): readonly string[] =>
  knownNodes({
    nodes: nodes.map((name) => ({ name })),
    workloads: [{ pods: ofPods.map((node) => ({ node })) }],
  } as unknown as Model).map(({ name }) => name);

test('machines that may not be listed are those of the pods', () => {
  expect(names(['w1', 'w2'], ['w2'])).toEqual(['w1', 'w2']);
  expect(names([], ['w2', '', 'w1', 'w2'])).toEqual(['w1', 'w2']);
  expect(names([], [])).toEqual(['']);
});
