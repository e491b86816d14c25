import { describe, expect, test } from '@jest/globals';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { ContainerResources } from '../pod-resources.ts';
import type { UpdatePolicy, VerticalPodAutoscaler } from '../types.ts';
import { ReplicaGroup } from './replica-group.ts';
import { resizeStateOf } from './resize-state.ts';
import { byUrgency, urgencyOf } from './urgency.ts';

const nowMs = Date.UTC(2026, 0, 2);
const timeAgo = (minutes: number): string => new Date(nowMs - minutes * 60_000).toISOString();

function podWith(cpu: string, status: object = {}): Pod {
  const containers = [{ name: 'app', resources: { requests: { cpu, memory: '100' } } }];
  return { metadata: {}, spec: { containers }, status: { startTime: timeAgo(5), ...status } } as unknown as Pod;
}

const wanted: readonly ContainerResources[] = [
  {
    index: 0,
    name: 'app',
    requests: { cpu: 200, memory: 100 },
    limits: {},
    lowerBound: { cpu: 100, memory: 50 },
    upperBound: { cpu: 400, memory: 200 },
  },
];

function urgency(pod: Pod, updatePolicy: UpdatePolicy = {}): unknown {
  return urgencyOf(pod, { spec: { updatePolicy } } as unknown as VerticalPodAutoscaler, wanted, nowMs);
}

const killed = (seconds: number): object => ({
  containerStatuses: [
    {
      name: 'app',
      lastState: {
        terminated: { reason: 'OOMKilled', startedAt: timeAgo(60), finishedAt: timeAgo(60 - seconds / 60) },
      },
    },
  ],
});
const requirement = (changeRequirement: 'TargetHigherThanRequests' | 'TargetLowerThanRequests'): UpdatePolicy => ({
  evictionRequirements: [{ resources: ['cpu'], changeRequirement }],
});

describe('a pod', () => {
  test.each([
    ['below the lower bound', podWith('50m'), {}, { scaleUp: true, change: 3 }],
    ['above the upper bound', podWith('800m'), {}, { scaleUp: false, change: 0.75 }],
    ['within the bounds', podWith('150m'), {}, undefined],
    [
      'within the bounds for half a day',
      podWith('160m', { startTime: timeAgo(721) }),
      {},
      { scaleUp: true, change: 0.25 },
    ],
    ['close to the target for half a day', podWith('190m', { startTime: timeAgo(721) }), {}, undefined],
    ['out of memory a minute after its start', podWith('160m', killed(60)), {}, { scaleUp: true, change: 0.25 }],
    ['out of memory after twenty minutes', podWith('160m', killed(1200)), {}, undefined],
    [
      'out of memory after the time of its policy',
      podWith('160m', killed(60)),
      { evictAfterOOMSeconds: 30 },
      undefined,
    ],
    [
      'that may only grow, and would',
      podWith('50m'),
      requirement('TargetHigherThanRequests'),
      { scaleUp: true, change: 3 },
    ],
    ['that may only shrink, and would grow', podWith('50m'), requirement('TargetLowerThanRequests'), undefined],
  ])('%s', (_, pod, policy, expected) => {
    expect(urgency(pod, policy)).toEqual(expected);
  });

  test('that needs more resources comes first, then the larger change', () => {
    const rows = [
      { scaleUp: false, change: 9 },
      { scaleUp: true, change: 1 },
      { scaleUp: true, change: 2 },
    ];
    expect(rows.sort(byUrgency).map(({ change }) => change)).toEqual([2, 1, 9]);
  });
});

test.each([
  ['nothing', undefined, 'none'],
  ['a node that is full for now', ['PodResizePending', 'Deferred', 4], 'waiting'],
  ['a node that stays full', ['PodResizePending', 'Deferred', 6], 'failed'],
  ['a node that is too small', ['PodResizePending', 'Infeasible', 0], 'failed'],
  ['a resize in progress', ['PodResizeInProgress', '', 50], 'waiting'],
  ['a resize that is stuck', ['PodResizeInProgress', '', 61], 'failed'],
  ['a resize that failed', ['PodResizeInProgress', 'Error', 0], 'failed'],
] as const)('a resize: %s', (_, row, expected) => {
  const conditions =
    row === undefined ? [] : [{ type: row[0], status: 'True', reason: row[1], lastTransitionTime: timeAgo(row[2]) }];
  expect(resizeStateOf(podWith('1', { conditions }), nowMs)).toBe(expected);
});

test.each([
  [1, 'R', 1],
  [2, 'RR', 1],
  [3, 'RRR', 1],
  [5, 'RRRRR', 2],
  [5, 'RRRRP', 2],
  [5, 'RRR', 0],
])('with %d desired replicas (%s), %d may be evicted at a time', (count, phases, expected) => {
  const pods = [...phases].map((phase) => podWith('1', { phase: phase === 'R' ? 'Running' : 'Pending' }));
  const group = new ReplicaGroup(pods, count);
  const gone = pods.filter((pod) => {
    const isSpared = group.canSpare(pod);
    if (isSpared) group.take(pod);
    return isSpared;
  });
  expect(gone).toHaveLength(expected);
});
