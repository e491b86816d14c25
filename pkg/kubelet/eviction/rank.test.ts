import type { Pod } from '../../generated/types/core-v1.ts';
import { type Candidate, rankPods } from './rank.ts';
import type { StarvedResource } from '../node/thresholds.ts';

function candidate(name: string, priority: number, used?: number, requested = 0): Candidate {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { priority, containers: [{ name: 'c', resources: { requests: { memory: String(requested) } } }] },
    status: {},
  };
  return { pod, used };
}

const order = (candidates: readonly Candidate[], resource: StarvedResource = 'memory'): string =>
  rankPods(resource, candidates)
    .map(({ metadata }) => metadata.name)
    .join(' ');

test('ranks by usage above requests, then lowest priority, then largest excess', () => {
  expect(
    order([
      candidate('within', 0, 400, 500),
      candidate('important', 1000, 900, 100),
      candidate('little', 0, 150, 100),
      candidate('much', 0, 300, 100),
      candidate('unused', 0, 0, 500),
    ]),
  ).toBe('much little important within unused');
});

test('a pod that cannot be measured comes first', () => {
  expect(order([candidate('known', 0, 900, 0), candidate('unknown', 1000, undefined, 0)])).toBe('unknown known');
});

test('for PIDs, ranks by lowest priority and then by process count', () => {
  const pods = [candidate('few', 0, 3), candidate('important', 10, 5000), candidate('many', 0, 400)];
  expect(order(pods, 'pids')).toBe('many few important');
});

test('pod overhead counts only if there is a request', () => {
  const { pod, used } = candidate('bare', 0, 500);
  const bare = { pod: { ...pod, spec: { ...pod.spec, overhead: { memory: '1Gi' } } }, used };
  expect(order([candidate('asks', 0, 600, 400), bare])).toBe('bare asks');
});
