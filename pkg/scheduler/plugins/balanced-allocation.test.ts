import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { NodeState } from '../framework/node-state.ts';
import { defaultPlugins, pluginsOf } from './registry.ts';

type Amounts = Readonly<Record<string, string>>;

/** The score of a node with this utilization, for a pod with these requests. The node has ten of each resource. */
function score(
  balancedResources: readonly string[],
  used: Readonly<Record<string, number>>,
  requests: Amounts,
  version: Parameters<typeof featuresOfVersion>[0] = defaultKubernetesVersion,
): unknown {
  const plugin = pluginsOf(defaultPlugins, { balancedResources }, featuresOfVersion(version))
    .map((each) => each.plugin)
    .find(({ name }) => name === 'NodeResourcesBalancedAllocation');
  const pod = {
    metadata: { name: 'p' },
    spec: { containers: [{ name: 'c', resources: { requests } }] },
  } as unknown as Pod;
  // CPU is counted in millicores.
  const unit = (name: string): number => (name === 'cpu' ? 1000 : 1);
  const amounts = (of: (name: string) => number): Readonly<Record<string, number>> =>
    Object.fromEntries(Object.keys(used).map((name) => [name, of(name) * unit(name)]));
  const node = {
    allocatable: amounts(() => 10),
    requested: amounts((name) => used[name] ?? 0),
  } as unknown as NodeState;
  const state = plugin?.preScore?.(pod, [], undefined as never);
  return state === undefined ? undefined : plugin?.score?.(pod, node, state);
}

test.each([
  ['better balanced', { cpu: 3, memory: 6 }, { cpu: '3' }, 82],
  ['worse balanced', { cpu: 6, memory: 6 }, { cpu: '4' }, 65],
  ['as it was', { cpu: 9, memory: 2 }, { cpu: '0', memory: '0' }, undefined],
  ['overfull', { cpu: 9, memory: 10 }, { cpu: '4' }, 77],
])('a node that would be %s', (_, used, requests, expected) => {
  expect(score(['cpu', 'memory'], used, requests as unknown as Amounts)).toBe(expected);
});

test('an extended resource counts only for pods that request it', () => {
  const resources = ['cpu', 'memory', 'example.com/widget'];
  const used = { cpu: 5, memory: 5, 'example.com/widget': 0 };
  expect(score(resources, used, { cpu: '1', memory: '1' })).toBe(75);
  expect(score(resources, used, { 'example.com/widget': '5' })).toBe(87);
});

test.each(['1.34', '1.35'] as const)('in %s, the score is the balance with the pod', (version) => {
  expect(score(['cpu', 'memory'], { cpu: 3, memory: 6 }, { cpu: '3' }, version)).toBe(100);
  expect(score(['cpu', 'memory'], { cpu: 6, memory: 6 }, { cpu: '4' }, version)).toBe(80);
});
