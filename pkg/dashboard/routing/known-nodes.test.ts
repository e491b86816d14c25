import type { Model } from '../model/model.ts';
import { machinesSeen } from './known-nodes.ts';

const names = (machines: readonly string[], ofPods: readonly string[]): readonly string[] =>
  machinesSeen({
    machines: machines.map((name) => ({ name })),
    workloads: [{ pods: ofPods.map((machine) => ({ machine })) }],
  } as unknown as Model).map(({ name }) => name);

test('machines that may not be listed are those of the pods', () => {
  expect(names(['w1', 'w2'], ['w2'])).toEqual(['w1', 'w2']);
  expect(names([], ['w2', '', 'w1', 'w2'])).toEqual(['w1', 'w2']);
  expect(names([], [])).toEqual(['']);
});
