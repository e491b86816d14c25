import { describe, expect, test } from '@jest/globals';
import { defaultFeatures } from '../api/testing/default-features.ts';
import { SeededRandom } from '../base/random.ts';
import type { Node, NodeSpec, Pod, PodSpec } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';
import { ClusterCache } from './cluster-cache.ts';
import { enoughNodes, unschedulableMessage, scheduleOne, type CycleResult } from './cycle.ts';
import { podsViolatingBudgets } from './disruption-budgets.ts';
import { planPreemption, type PreemptionResult } from './preemption.ts';
import { defaultPlugins } from './plugins/registry.ts';
import { volumesOf } from './testing/volume-view.ts';

function node(
  name: string,
  spec: NodeSpec = {},
  labels: Readonly<Record<string, string>> = {},
  allocatable: Readonly<Record<string, string>> = { cpu: '2', memory: '4Gi', pods: '110' },
): Node {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
    spec,
    status: { allocatable },
  };
}

function pod(name: string, spec: Partial<PodSpec> = {}, requests?: Readonly<Record<string, string>>): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', uid: name },
    spec: { containers: [{ name: 'c', image: 'nginx', ...(requests && { resources: { requests } }) }], ...spec },
    status: {},
  };
}

function cacheOf(nodes: readonly Node[], placed: readonly (readonly [Pod, string])[] = []): ClusterCache {
  const cache = new ClusterCache(
    { namespaceLabels: () => ({}), serviceSelectors: () => [], volumes: volumesOf() },
    defaultFeatures,
  );
  for (const one of nodes) cache.setNode(one);
  for (const [one, nodeName] of placed) cache.setPod({ ...one, spec: { ...one.spec, nodeName } });
  return cache;
}

function decide(cache: ClusterCache, wanted: Pod): CycleResult {
  return scheduleOne(wanted, cache.snapshot(), defaultPlugins, new SeededRandom(1));
}

function message(cache: ClusterCache, wanted: Pod): string {
  const result = decide(cache, wanted);
  if (result.kind === 'chosen') return `chosen: ${result.nodeName}`;
  return unschedulableMessage(result.nodeCount, result.explanation.refusals, result.everywhere);
}

const controlPlane = node('m-k8s', {
  taints: [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }],
});

describe("why a pod stays pending, with upstream's messages", () => {
  test.each<[string, readonly Node[], Pod, string]>([
    ['no node', [], pod('p'), 'no nodes available to schedule pods'],
    [
      'no node for a pod that nothing would take',
      [],
      pod('p', { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'absent' } }] }),
      'no nodes available to schedule pods',
    ],
    ['taints', [controlPlane], pod('p'), '0/1 nodes are available: 1 node(s) had untolerated taint(s).'],
    [
      'cordon',
      [node('w1', { unschedulable: true }), controlPlane],
      pod('p'),
      '0/2 nodes are available: 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable.',
    ],
    [
      'resources',
      [node('w1'), node('w2')],
      pod('p', {}, { cpu: '3', memory: '5Gi' }),
      '0/2 nodes are available: 2 Insufficient cpu, 2 Insufficient memory.',
    ],
    [
      'selector',
      [node('w1')],
      pod('p', { nodeSelector: { disk: 'ssd' } }),
      "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.",
    ],
    [
      'pods',
      [node('w1', {}, {}, { cpu: '2', memory: '4Gi', pods: '0' })],
      pod('p'),
      '0/1 nodes are available: 1 Too many pods.',
    ],
  ])('%s', (_, nodes, wanted, expected) => {
    expect(message(cacheOf(nodes), wanted)).toBe(expected);
  });

  test('ports in use', () => {
    const withPort = (name: string): Pod =>
      pod(name, { containers: [{ name: 'c', image: 'nginx', ports: [{ containerPort: 80, hostPort: 8080 }] }] });
    expect(message(cacheOf([node('w1')], [[withPort('a'), 'w1']]), withPort('b'))).toBe(
      "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports.",
    );
  });
});

describe('node selection', () => {
  test('prefers the emptier node, even if containers request nothing', () => {
    expect(message(cacheOf([node('w1'), node('w2')], [[pod('a'), 'w1']]), pod('b'))).toBe('chosen: w2');
  });

  test('tolerations allow tainted nodes; affinity operators select nodes', () => {
    const tolerant = pod('p', { tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }] });
    expect(message(cacheOf([controlPlane]), tolerant)).toBe('chosen: m-k8s');
    const affinity = (
      operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt',
      values: readonly string[],
    ): Pod =>
      pod('p', {
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [{ matchExpressions: [{ key: 'gen', operator, values }] }],
            },
          },
        },
      });
    const cache = cacheOf([node('w1', {}, { gen: '7' }), node('w2')]);
    expect(message(cache, affinity('In', ['7', '8']))).toBe('chosen: w1');
    expect(message(cache, affinity('NotIn', ['7']))).toBe('chosen: w2');
    expect(message(cache, affinity('DoesNotExist', []))).toBe('chosen: w2');
    expect(message(cache, affinity('Gt', ['6']))).toBe('chosen: w1');
    expect(message(cache, affinity('Lt', ['6']))).toContain('0/2 nodes');
  });

  test('a preferred term outweighs a slightly emptier node', () => {
    const preferring = pod('p', {
      affinity: {
        nodeAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [
            { weight: 100, preference: { matchExpressions: [{ key: 'disk', operator: 'Exists' }] } },
          ],
        },
      },
    });
    expect(message(cacheOf([node('w1', {}, { disk: 'ssd' }), node('w2')], [[pod('a'), 'w1']]), preferring)).toBe(
      'chosen: w1',
    );
  });

  test('an assumed pod counts immediately until it is forgotten', () => {
    const cache = cacheOf([node('w1', {}, {}, { cpu: '1', memory: '1Gi', pods: '1' })]);
    const first = pod('a');
    cache.assume(first, 'w1');
    expect(message(cache, pod('b'))).toContain('Too many pods');
    cache.forget(first);
    expect(message(cache, pod('b'))).toBe('chosen: w1');
  });
});

describe('preemption', () => {
  const budgetOn = (...apps: readonly string[]): readonly PodDisruptionBudget[] =>
    apps.map(
      (app) =>
        ({
          metadata: { name: app, namespace: 'default' },
          spec: { selector: { matchLabels: { app } } },
          status: { disruptionsAllowed: 0 },
        }) as unknown as PodDisruptionBudget,
    );
  const preempt = (
    cache: ClusterCache,
    wanted: Pod,
    budgets: readonly PodDisruptionBudget[] = [],
  ): PreemptionResult => {
    const result = decide(cache, wanted);
    if (result.kind === 'chosen' || result.prepared === undefined) throw new Error('it fits, or nothing can help');
    return planPreemption({
      prepared: result.prepared,
      refusals: result.explanation.refusals,
      budgets,
      leaving: () => false,
      features: defaultFeatures,
    });
  };
  const shown = (result: PreemptionResult): string =>
    result.kind === 'plan'
      ? `${result.plan.nodeName}: ${result.plan.victims.map(({ metadata }) => metadata.name).join(' ')}`
      : result.message;
  const important = pod('important', { priority: 1000 }, { cpu: '1' });
  const labelled = (one: Pod, labels: Readonly<Record<string, string>>): Pod => ({
    ...one,
    metadata: { ...one.metadata, labels },
  });

  test('evicts the least important pods, and no more than needed', () => {
    const cache = cacheOf(
      [node('w1')],
      [
        [pod('low', { priority: 1 }, { cpu: '1' }), 'w1'],
        [pod('mid', { priority: 10 }, { cpu: '1' }), 'w1'],
      ],
    );
    expect(shown(preempt(cache, important))).toBe('w1: low');
  });

  test('prefers a node without violated disruption budgets', () => {
    const cache = cacheOf(
      [node('w1'), node('w2')],
      [
        [labelled(pod('a', { priority: 1 }, { cpu: '2' }), { app: 'a' }), 'w1'],
        [pod('b', { priority: 5 }, { cpu: '2' }), 'w2'],
      ],
    );
    expect(shown(preempt(cache, important))).toBe('w1: a');
    expect(shown(preempt(cache, important, budgetOn('a')))).toBe('w2: b');
  });

  test('reports when preemption does not help', () => {
    const cache = cacheOf([controlPlane, node('w1')], [[pod('equal', { priority: 1000 }, { cpu: '2' }), 'w1']]);
    expect(preempt(cache, important)).toEqual({
      kind: 'none',
      message:
        '0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling.',
    });
    expect(shown(preempt(cache, { ...important, spec: { ...important.spec, preemptionPolicy: 'Never' } }))).toBe(
      'not eligible due to preemptionPolicy=Never.',
    );
    const half = cacheOf(
      [node('w1')],
      [
        [pod('equal', { priority: 1000 }, { cpu: '1500m' }), 'w1'],
        [pod('low', {}, { cpu: '100m' }), 'w1'],
      ],
    );
    expect(shown(preempt(half, important))).toBe('0/1 nodes are available: 1 Insufficient cpu.');
  });

  test('freed capacity is reserved against lower-priority pods, but not against higher-priority ones', () => {
    const cache = cacheOf([node('w1')]);
    cache.nominations.set(important, 'w1');
    expect(message(cache, pod('again', { priority: 1 }, { cpu: '2' }))).toBe(
      '0/1 nodes are available: 1 Insufficient cpu.',
    );
    expect(message(cache, pod('small', { priority: 1 }, { cpu: '1' }))).toBe('chosen: w1');
    expect(message(cache, pod('higher', { priority: 2000 }, { cpu: '2' }))).toBe('chosen: w1');
    expect(message(cache, important)).toBe('chosen: w1');
  });

  test('two preemptors never use the same victim; a preemptor waits for its terminating victims', () => {
    const cache = cacheOf(
      [node('w1')],
      [
        [pod('a', {}, { cpu: '1' }), 'w1'],
        [pod('b', {}, { cpu: '1' }), 'w1'],
      ],
    );
    expect(shown(preempt(cache, important))).toBe('w1: b');
    cache.nominations.set(important, 'w1');
    const second = pod('second', { priority: 1000 }, { cpu: '1' });
    expect(shown(preempt(cache, second))).toBe('w1: a b');
    const going = {
      ...pod('b', { nodeName: 'w1' }, { cpu: '1' }),
      status: { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }] },
    } as Pod;
    cache.setPod({ ...going, metadata: { ...going.metadata, deletionTimestamp: '2020-01-01T00:00:00Z' } });
    expect(preempt(cache, important)).toEqual({
      kind: 'keep',
      message: 'not eligible due to a terminating pod on the nominated node.',
    });
  });

  test('victims no longer count for topology spread and anti-affinity', () => {
    const web = { app: 'web' };
    const rule = {
      maxSkew: 1,
      topologyKey: 'kubernetes.io/hostname',
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: web },
    };
    const low = (name: string): Pod => labelled(pod(name, { priority: 1 }, { cpu: '500m' }), web);
    const cache = cacheOf(
      [node('w1'), node('w2')],
      [
        [labelled(pod('high', { priority: 5000 }, { cpu: '2' }), web), 'w1'],
        [low('a'), 'w2'],
        [low('b'), 'w2'],
        [low('c'), 'w2'],
      ],
    );
    // One victim would free enough capacity, but only one of the three pods may stay with the new one.
    expect(
      shown(
        preempt(
          cache,
          labelled(pod('new', { priority: 100, topologySpreadConstraints: [rule] }, { cpu: '500m' }), web),
        ),
      ),
    ).toBe('w2: b c');
    const apart = {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: web } },
        ],
      },
    };
    expect(
      shown(preempt(cacheOf([node('w1')], [[low('a'), 'w1']]), pod('alone', { priority: 100, affinity: apart }))),
    ).toBe('w1: a');
  });
});

test('with many nodes the search ends early, and the next one continues from there', () => {
  expect([99, 100, 1000, 6000].map((count) => enoughNodes(count))).toEqual([99, 100, 420, 300]);
  const cache = cacheOf(
    Array.from({ length: 1000 }, (_, i) => node(`n${i}`, {}, { 'topology.kubernetes.io/zone': `z${i % 3}` })),
  );
  const first = decide(cache, pod('a'));
  expect([first.kind, first.checkedCount]).toEqual(['chosen', 420]);
  expect(
    new Set(
      cache
        .snapshot()
        .nodes.slice(0, 3)
        .map(({ labels }) => labels['topology.kubernetes.io/zone']),
    ).size,
  ).toBe(3);
});

test('the search continues until enough nodes fit or all were checked', () => {
  const many = Array.from({ length: 1000 }, (_, i) =>
    node(`n${i}`, {}, { half: String(i % 2), ...(i > 997 && { rare: 'yes' }) }),
  );
  const cache = cacheOf(many);
  const search = (wanted: Pod, from: number, percentageOfNodesToScore = 0): readonly unknown[] => {
    const result = scheduleOne(wanted, cache.snapshot(), defaultPlugins, new SeededRandom(1), {
      from,
      percentageOfNodesToScore,
    });
    return [result.kind, result.checkedCount, result.explanation.scores.nodes.length];
  };
  const half = pod('half', { nodeSelector: { half: '1' } });
  const [kind, checked, fitting] = search(half, 0);
  expect([kind, fitting]).toEqual(['chosen', 420]);
  expect(checked).toBeGreaterThan(800);
  expect(search(pod('rare', { nodeSelector: { rare: 'yes' } }), 700)).toEqual(['chosen', 1000, 2]);
  expect(search(pod('none', { nodeSelector: { rare: 'no' } }), 700)).toEqual(['none', 1000, 0]);
  // percentageOfNodesToScore: at least 100 nodes.
  expect([1, 30, 100].map((percentage) => search(pod('a'), 999, percentage)[1])).toEqual([100, 300, 1000]);
});

test('the first victims exhaust a disruption budget', () => {
  const [a, b] = ['a', 'b'].map((name) => ({
    ...pod(name),
    metadata: { name, namespace: 'default', labels: { app: 'x' } },
  })) as unknown as [Pod, Pod];
  const budget = (status: object): PodDisruptionBudget =>
    ({
      metadata: { namespace: 'default' },
      spec: { selector: { matchLabels: { app: 'x' } } },
      status,
    }) as unknown as PodDisruptionBudget;
  expect([...podsViolatingBudgets([a, b], [budget({ disruptionsAllowed: 1 })], defaultFeatures)]).toEqual([b]);
  expect([
    ...podsViolatingBudgets(
      [a, b],
      [budget({ disruptionsAllowed: 0, disruptedPods: { a: '2020-01-01T00:00:00Z' } })],
      defaultFeatures,
    ),
  ]).toEqual([b]);
});
