import { podDisruptionBudgets, pods, replicaSets } from '../../client/resources.ts';
import type { ReplicaSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../../generated/types/policy-v1.ts';
import { withRig } from '../testing/rig.ts';
import type { ControllerContext } from '../contracts.ts';
import { evictionsOf, expectation } from './budget.ts';
import { disruptionController } from './disruption-controller.ts';
import { ExpectedScale } from './expected-scale.ts';

function pod(name: string, ready: boolean, owner?: string): Pod {
  const ownerReferences =
    owner === undefined
      ? undefined
      : [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner, uid: `uid-${owner}`, controller: true }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'ns',
      labels: { app: 'x' },
      ...(ownerReferences === undefined ? {} : { ownerReferences }),
    },
    spec: { containers: [] },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  } as unknown as Pod;
}

function budget(spec: object, status?: object): PodDisruptionBudget {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'b', namespace: 'ns' },
    spec: { selector: { matchLabels: { app: 'x' } }, ...spec },
    ...(status === undefined ? {} : { status }),
  } as unknown as PodDisruptionBudget;
}

test.each([
  [{ minAvailable: 2 }, 5, { expectedPods: 5, desiredHealthy: 2 }],
  [{ minAvailable: '50%' }, 5, { expectedPods: 5, desiredHealthy: 3 }],
  [{ maxUnavailable: 1 }, 3, { expectedPods: 3, desiredHealthy: 2 }],
  [{ maxUnavailable: '30%' }, 10, { expectedPods: 10, desiredHealthy: 7 }],
  [{ maxUnavailable: 9 }, 3, { expectedPods: 3, desiredHealthy: 0 }],
  // Nothing is expected, so nothing may be disrupted.
  [{}, 4, { expectedPods: 0, desiredHealthy: 0 }],
])('%j of %i pods', (spec, count, expected) => {
  expect(expectation(spec, count)).toEqual(expected);
});

test('a granted eviction counts until the pod is deleted or two minutes have passed', () => {
  const granted = budget(
    {},
    { disruptedPods: { a: '2026-01-01T00:00:00Z', b: '2025-12-31T23:57:00Z', gone: '2026-01-01T00:00:00Z' } },
  );
  const [a, b] = [pod('a', true), pod('b', true)];
  expect(evictionsOf(granted, [a, b], Date.parse('2026-01-01T00:00:30Z'))).toEqual({
    disruptedPods: { a: '2026-01-01T00:00:00Z' },
    overdue: [b],
    recheckMs: 90_000,
  });
});

test('removes DisruptionTarget from a pod that was not deleted after all', async () => {
  const marked = (name: string, reason: string): Pod => {
    const fresh = pod(name, true);
    const lastTransitionTime = '2020-01-01T00:00:00Z';
    const mark = { type: 'DisruptionTarget', status: 'True', reason, lastTransitionTime };
    return { ...fresh, status: { ...fresh.status, conditions: [mark] } } as Pod;
  };
  await withRig([disruptionController], async (rig) => {
    rig.server.seed(pods, marked('evicted', 'EvictionByEvictionAPI'));
    rig.server.seed(pods, marked('ending', 'TerminationByKubelet'));
    const status = (name: string): unknown => rig.server.get(pods, `ns/${name}`)?.status.conditions?.[0]?.status;
    await rig.until('the mark is gone', () => status('evicted') === 'False');
    expect(status('ending')).toBe('True');
  });
});

test('a custom resource counts with the replicas of its scale', async () => {
  const owner = { apiVersion: 'example.com/v1', kind: 'Rollout', name: 'r', uid: 'u', controller: true };
  const responses: Readonly<Record<string, unknown>> = {
    '/apis/example.com/v1': { resources: [{ name: 'rollouts', kind: 'Rollout' }, { name: 'rollouts/scale' }] },
    '/apis/example.com/v1/namespaces/ns/rollouts/r/scale': { metadata: { uid: 'u' }, spec: { replicas: 7 } },
  };
  const scale = new ExpectedScale({
    client: { raw: async (_: string, path: string) => responses[path] },
    informers: { informer: () => ({ get: () => undefined }) },
  } as unknown as ControllerContext);
  const owned = { metadata: { name: 'p', namespace: 'ns', ownerReferences: [owner] } } as unknown as Pod;
  expect(await scale.of([owned, owned], new AbortController().signal)).toBe(7);
});

test("compares the controllers' desired replicas with the ready pods", async () => {
  await withRig([disruptionController], async (rig) => {
    rig.server.seed(replicaSets, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { name: 'rs', namespace: 'ns', uid: 'uid-rs' },
      spec: { replicas: 4, selector: {} },
    } as unknown as ReplicaSet);
    for (const [name, ready] of [
      ['a', true],
      ['b', true],
      ['c', true],
      ['d', false],
    ] as const)
      rig.server.seed(pods, pod(name, ready, 'rs'));
    rig.server.seed(podDisruptionBudgets, budget({ maxUnavailable: 2 }));
    await rig.until(
      'one disruption allowed',
      () => rig.server.get(podDisruptionBudgets, 'ns/b')?.status?.disruptionsAllowed === 1,
    );
    expect(rig.server.get(podDisruptionBudgets, 'ns/b')?.status).toMatchObject({
      currentHealthy: 3,
      desiredHealthy: 2,
      expectedPods: 4,
      observedGeneration: 1,
      conditions: [{ type: 'DisruptionAllowed', status: 'True', reason: 'SufficientPods' }],
    });
  });
});

test('with an unknown controller no disruption is allowed, and an event gives the reason', async () => {
  await withRig([disruptionController], async (rig) => {
    rig.server.seed(pods, pod('a', true, 'missing'));
    rig.server.seed(podDisruptionBudgets, budget({ maxUnavailable: 1 }));
    await rig.until(
      'the status',
      () => rig.server.get(podDisruptionBudgets, 'ns/b')?.status?.conditions?.[0]?.reason === 'SyncFailed',
    );
    expect(rig.server.get(podDisruptionBudgets, 'ns/b')?.status?.disruptionsAllowed).toBe(0);
    await rig.until('an event', () =>
      rig.events().some((event) => event.startsWith('CalculateExpectedPodCountFailed')),
    );
  });
});

test('the reason SyncFailed goes with the pod that caused it, although no count changes', async () => {
  await withRig([disruptionController], async (rig) => {
    const reason = () => rig.server.get(podDisruptionBudgets, 'ns/b')?.status?.conditions?.[0]?.reason;
    rig.server.seed(podDisruptionBudgets, budget({ maxUnavailable: 1 }));
    await rig.until('the first status', () => reason() === 'InsufficientPods');
    rig.server.seed(pods, pod('a', true, 'missing'));
    await rig.until('the failure', () => reason() === 'SyncFailed');
    rig.server.remove(pods, 'ns/a');
    await rig.until('the recovery', () => reason() !== 'SyncFailed');
    expect(reason()).toBe('InsufficientPods');
  });
});

test('a budget that matches no pods records an event', async () => {
  await withRig([disruptionController], async (rig) => {
    rig.server.seed(podDisruptionBudgets, budget({ minAvailable: 1 }));
    await rig.until('the event', () => rig.events().includes('NoPods: No matching pods found'));
    await rig.until('the status', () => rig.server.get(podDisruptionBudgets, 'ns/b')?.status?.desiredHealthy === 1);
  });
});
