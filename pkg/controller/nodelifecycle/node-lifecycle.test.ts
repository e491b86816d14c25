import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { SystemClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { InformerSet } from '../../client/informer-set.ts';
import { MemoryCluster } from '../../client/testing/idempotence/memory-cluster.ts';
import { events, leases, nodes, pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { until } from '../../base/testing/until.ts';
import type { Lease } from '../../generated/types/coordination-v1.ts';
import type { Node, NodeCondition, Pod, Taint, Toleration } from '../../generated/types/core-v1.ts';
import { podsToRemove } from '../podgc/pod-gc-controller.ts';
import { evictionMs } from '../tainteviction/eviction-time.ts';
import { taintEvictionController } from '../tainteviction/taint-eviction-controller.ts';
import { defaultOptions } from '../default-options.ts';
import { managerOf } from '../testing/idempotence/controller-trial.ts';
import { withRig } from '../testing/rig.ts';
import { defaultTuning } from '../tuning.ts';
import { desiredTaints, isEvicting } from './node-health.ts';
import { nodeLifecycleController } from './node-lifecycle-controller.ts';
import { evictionRates, ZoneLimiter } from './zones.ts';

const rates = { perSecond: 0.1, secondaryPerSecond: 0.01, largeClusterSize: 50, unhealthyShare: 0.55 };
const ready = (status: string): NodeCondition =>
  ({ type: 'Ready', status, lastHeartbeatTime: '2020-01-01T00:00:00Z' }) as NodeCondition;
const node = (name: string, status: string, extra: object = {}): Node =>
  ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name },
    spec: {},
    status: { conditions: [ready(status)] },
    ...extra,
  }) as unknown as Node;
const pod = (name: string, nodeName: string, tolerations: readonly Toleration[] = []): Pod =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name },
    spec: { nodeName, containers: [], tolerations },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  }) as unknown as Pod;
const keys = (taints: readonly Taint[] | undefined): string =>
  (taints ?? [])
    .map(({ key, effect }) => `${key.replace('node.kubernetes.io/', '')}:${effect}`)
    .sort()
    .join(' ');

test('a node without heartbeats becomes Unknown and is tainted, and its pods become unready; the taints are removed when heartbeats return', async () => {
  await withRig(
    [nodeLifecycleController({ ...rates, perSecond: 1000, monitorPeriodMs: 10, graceMs: 2000, startupGraceMs: 2000 })],
    async (rig) => {
      rig.server.seed(pods, pod('p', 'dead'));
      rig.server.seed(nodes, node('alive', 'True'));
      rig.server.seed(nodes, node('dead', 'True'));
      rig.server.seed(leases, {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { namespace: 'kube-node-lease', name: 'alive' },
        spec: {},
      } as Lease);
      let beat = 0;
      const renew = (name: string): void => {
        beat++;
        if (name === 'alive')
          rig.server.change(leases, 'kube-node-lease/alive', (old) => ({ ...old, spec: { renewTime: String(beat) } }));
        else
          rig.server.change(
            nodes,
            name,
            (old) =>
              ({
                ...old,
                status: { conditions: [{ ...ready('True'), lastHeartbeatTime: new Date(beat * 1000).toISOString() }] },
              }) as Node,
          );
      };
      await rig.until('dead is unreachable', () => {
        renew('alive');
        return (
          keys(rig.server.get(nodes, 'dead')?.spec.taints) === 'unreachable:NoExecute unreachable:NoSchedule' &&
          rig.server.get(pods, 'x/p')?.status.conditions?.[0]?.status === 'False'
        );
      });
      expect(
        rig.server
          .get(nodes, 'dead')
          ?.status.conditions?.map(({ type, status, reason }) => `${type} ${status} ${reason ?? ''}`),
      ).toEqual([
        'Ready Unknown NodeStatusUnknown',
        'MemoryPressure Unknown NodeStatusNeverUpdated',
        'DiskPressure Unknown NodeStatusNeverUpdated',
        'PIDPressure Unknown NodeStatusNeverUpdated',
      ]);
      expect(rig.server.get(nodes, 'alive')?.spec.taints).toBeUndefined();
      await rig.until('it is back', () => {
        renew('alive');
        renew('dead');
        return keys(rig.server.get(nodes, 'dead')?.spec.taints) === '';
      });
      await rig.until('the event', () => rig.events().includes('NodeNotReady: Node dead status is now: NodeNotReady'));
      rig.server.remove(nodes, 'dead');
      await rig.until('removal event', () =>
        rig.events().includes('RemovingNode: Node dead event: Removing Node dead from Controller'),
      );
    },
  );
});

test('when the last node goes down too, pending evictions are cancelled', async () => {
  const options = { ...rates, perSecond: 1000, monitorPeriodMs: 10, graceMs: 60_000, startupGraceMs: 60_000 };
  await withRig([nodeLifecycleController(options)], async (rig) => {
    const taintsOf = (name: string): string => keys(rig.server.get(nodes, name)?.spec.taints);
    rig.server.seed(nodes, node('first', 'Unknown'));
    rig.server.seed(nodes, node('last', 'True'));
    await rig.until('eviction', () => taintsOf('first') === 'unreachable:NoExecute unreachable:NoSchedule');
    rig.server.change(nodes, 'last', (old) => ({ ...old, status: { conditions: [ready('Unknown')] } }) as Node);
    await rig.until('no eviction', () =>
      ['first', 'last'].every((name) => taintsOf(name) === 'unreachable:NoSchedule'),
    );
  });
});

test('pods on a node with a NoExecute taint are evicted at once, after tolerationSeconds, or never', async () => {
  await withRig([taintEvictionController], async (rig) => {
    rig.server.seed(nodes, node('n', 'True'));
    const tolerates = (tolerationSeconds?: number): readonly Toleration[] => [
      {
        key: 'out',
        operator: 'Exists',
        effect: 'NoExecute',
        ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }),
      },
    ];
    rig.server.seed(pods, pod('now', 'n'));
    rig.server.seed(pods, pod('later', 'n', tolerates(300)));
    rig.server.seed(pods, pod('never', 'n', tolerates()));
    rig.server.seed(pods, pod('elsewhere', 'm'));
    rig.server.change(
      nodes,
      'n',
      (old) => ({ ...old, spec: { taints: [{ key: 'out', effect: 'NoExecute' }] } }) as Node,
    );
    await rig.until('evicted', () => rig.server.get(pods, 'x/now')?.metadata.deletionTimestamp !== undefined);
    expect(rig.server.get(pods, 'x/now')?.status.conditions).toContainEqual(
      expect.objectContaining({ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' }),
    );
    expect(
      ['later', 'never', 'elsewhere'].map((name) => rig.server.get(pods, `x/${name}`)?.metadata.deletionTimestamp),
    ).toEqual([undefined, undefined, undefined]);
    await rig.until('the event', () => rig.events().length > 0);
    expect(rig.events()).toEqual(['TaintManagerEviction: Marking for deletion Pod x/now']);
  });
});

test('the deletion of a node does not cancel the eviction of its pods', async () => {
  await withRig([taintEvictionController], async (rig) => {
    const toleration: Toleration = { key: 'out', operator: 'Exists', tolerationSeconds: 300 };
    const tainted = { spec: { taints: [{ key: 'out', effect: 'NoExecute' }] } };
    for (const name of ['deleted', 'recovered']) {
      rig.server.seed(nodes, node(name, 'True', tainted));
      rig.server.seed(pods, pod(name, name, [toleration]));
    }
    rig.server.seed(pods, pod('intolerant', 'recovered'));
    await rig.until('all pods have been seen', () => rig.events().length === 1);
    rig.server.remove(nodes, 'deleted');
    rig.server.change(nodes, 'recovered', (old) => ({ ...old, spec: {} }));
    await rig.until('a cancellation', () => rig.events().some((event) => event.endsWith('x/recovered')));
    expect(rig.events().filter((event) => event.includes('Cancelling'))).toEqual([
      'TaintManagerEviction: Cancelling deletion of Pod x/recovered',
    ]);
  });
});

test('the eviction time is the earliest of all taints, counted from when the taint or the pod was added', () => {
  const taints: readonly Taint[] = [
    { key: 'a', effect: 'NoExecute', timeAdded: '1970-01-01T00:00:10Z' },
    { key: 'b', effect: 'NoExecute' },
    { key: 'c', effect: 'NoSchedule' },
  ];
  const with_ = (...tolerations: readonly Toleration[]): number | undefined =>
    evictionMs(pod('p', 'n', tolerations), taints, undefined, 1000);
  expect(with_({ key: 'a', operator: 'Exists', tolerationSeconds: 5 }, { key: 'b', operator: 'Exists' })).toBe(15_000);
  expect(with_({ operator: 'Exists', tolerationSeconds: 5 })).toBe(6_000);
  expect(with_({ key: 'a', operator: 'Exists' })).toBe(0);
  expect(with_({ operator: 'Exists' })).toBeUndefined();
  const late = pod('p', 'n', [{ operator: 'Exists', tolerationSeconds: 5 }]);
  const scheduled = { type: 'PodScheduled', status: 'True', lastTransitionTime: '1970-01-01T00:01:00Z' };
  const bound = { ...late, status: { ...late.status, conditions: [scheduled] } } as unknown as Pod;
  expect(evictionMs(bound, taints, undefined, 61_000)).toBe(65_000);
});

test('a taint that replaces another does not restart the toleration period', () => {
  const tolerant = pod('p', 'n', [{ operator: 'Exists', tolerationSeconds: 300 }]);
  const taint = (key: string): readonly Taint[] => [{ key, effect: 'NoExecute' }];
  expect(evictionMs(tolerant, taint('node.kubernetes.io/not-ready'), undefined, 0)).toBe(300_000);
  expect(evictionMs(tolerant, taint('node.kubernetes.io/unreachable'), 300_000, 240_000)).toBe(300_000);
  expect(evictionMs(pod('p', 'n'), taint('node.kubernetes.io/unreachable'), 300_000, 240_000)).toBe(0);
});

test('taints follow conditions; unrelated taints are kept; NoExecute is rate-limited and replaced when the condition changes', () => {
  const foreign: Taint = { key: 'mine', effect: 'NoExecute' };
  const notReady = node('n', 'False', { spec: { taints: [foreign], unschedulable: true } });
  expect(keys(desiredTaints(notReady, false, 0))).toBe('mine:NoExecute not-ready:NoSchedule unschedulable:NoSchedule');
  const evicting = desiredTaints(notReady, true, 0);
  expect(keys(evicting)).toBe('mine:NoExecute not-ready:NoExecute not-ready:NoSchedule unschedulable:NoSchedule');
  const unknown = {
    ...notReady,
    spec: { ...notReady.spec, taints: evicting },
    status: { conditions: [ready('Unknown')] },
  } as Node;
  expect(keys(desiredTaints(unknown, false, 0))).toBe('mine:NoExecute unreachable:NoSchedule unschedulable:NoSchedule');
  expect(isEvicting(unknown)).toBe(true);
  const settled = { ...unknown, spec: { taints: [foreign] }, status: { conditions: [ready('True')] } } as Node;
  expect(desiredTaints(settled, false, 0)).toBe(settled.spec.taints);
});

test('no evictions when all nodes seem down; slow or no evictions in a zone that is mostly down', () => {
  const zone = (name: string, dead: number, alive: number): Node[] =>
    Array.from({ length: dead + alive }, (_, i) =>
      node(`${name}${i}`, i < dead ? 'Unknown' : 'True', {
        metadata: { name: `${name}${i}`, labels: { 'topology.kubernetes.io/zone': name } },
      }),
    );
  expect([...evictionRates(zone('a', 3, 0), rates).values()]).toEqual([0]);
  expect([...evictionRates([...zone('a', 3, 0), ...zone('b', 0, 1)], rates).values()]).toEqual([0.1, 0.1]);
  expect([...evictionRates(zone('a', 1, 2), rates).values()]).toEqual([0.1]);
  expect([...evictionRates(zone('a', 6, 4), rates).values()]).toEqual([0]);
  expect([...evictionRates(zone('a', 36, 24), rates).values()]).toEqual([0.01]);
  const limiter = new ZoneLimiter();
  expect([
    limiter.take('z', 0.1, 0),
    limiter.take('z', 0.1, 4000),
    limiter.take('z', 0.1, 10_000),
    limiter.take('z', 0, 99_000),
  ]).toEqual([0, 6000, 0, undefined]);
});

test('pods that only the pod garbage collector removes', () => {
  const finished = (name: string, day: number): Pod =>
    ({
      ...pod(name, 'n'),
      metadata: { name, creationTimestamp: `2020-01-0${day}T00:00:00Z` },
      status: { phase: 'Succeeded' },
    }) as Pod;
  const deleted = { ...pod('unbound', ''), metadata: { name: 'unbound', deletionTimestamp: 't' } } as Pod;
  const all = [
    pod('stranded', 'gone'),
    deleted,
    pod('fine', 'n'),
    finished('f3', 3),
    finished('f1', 1),
    finished('f2', 2),
    { ...finished('evicted', 4), status: { phase: 'Failed', reason: 'Evicted' } } as Pod,
  ];
  const names = (max: number): readonly (string | undefined)[] =>
    podsToRemove(
      all,
      () => node('n', 'True'),
      (name) => name === 'gone',
      max,
    ).map((removal) => removal.pod.metadata.name);
  expect(names(2)).toEqual(['stranded', 'unbound', 'evicted', 'f1']);
  expect(names(0)).toEqual(['stranded', 'unbound']);
});

test('a pod on a node that is out of service keeps the reason of its disruption', () => {
  const taints = [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }];
  const evicted = { ...pod('evicted', 'n'), metadata: { name: 'evicted', deletionTimestamp: 't' } } as Pod;
  const outOfService = (): Node => node('n', 'False', { spec: { taints } });
  expect(podsToRemove([evicted], outOfService, () => false, 0)).toEqual([{ pod: evicted }]);
});

test('conflicts neither repeat the NodeNotReady event nor prevent other pods from being marked', async () => {
  const deps = { clock: new SystemClock(), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const informers = new InformerSet(client, deps);
  const recorder = (component: string): EventRecorder => new EventRecorder(client, { component }, deps);
  const create = nodeLifecycleController({ ...rates, monitorPeriodMs: 10, graceMs: 60_000, startupGraceMs: 60_000 });
  const controller = create({
    ...deps,
    client,
    reader: client,
    informers,
    recorder,
    features: defaultFeatures,
    tuning: defaultTuning,
  });
  server.seed(nodes, node('n', 'True'));
  for (const name of ['a', 'b', 'c']) server.seed(pods, pod(name, 'n'));
  const stop = new AbortController();
  const running = runServices([informers, controller], stop.signal);
  const reported = (): readonly string[] =>
    server
      .all(events)
      .filter(({ reason }) => reason === 'NodeNotReady')
      .map(({ involvedObject, count }) => `${involvedObject.name} ${count ?? 1}`)
      .sort();
  await until('the node is known', () => server.all(events).length === 1);
  transport.conflicts.set('update pods/status', 2);
  const silent = { ...ready('Unknown'), reason: 'NodeStatusUnknown' };
  server.change(nodes, 'n', (old) => ({ ...old, status: { conditions: [silent] } }));
  await until('all are told', () => reported().length === 4);
  stop.abort();
  await running;
  expect(reported()).toEqual(['a 1', 'b 1', 'c 1', 'n 1']);
  expect(server.all(pods).map(({ status }) => status.conditions?.[0]?.status)).toEqual(['False', 'False', 'False']);
});

test.each([
  ['1.36', 'Unknown'],
  ['1.37', 'True'],
] as const)('in %s, a node whose Lease is stale only in the cache has Ready=%s', async (version, expected) => {
  const cluster = new MemoryCluster();
  const { server, clock } = cluster;
  for (const name of ['alive', 'dead']) {
    server.seed(nodes, node(name, 'True'));
    server.seed(leases, { metadata: { namespace: 'kube-node-lease', name }, spec: {} });
  }
  cluster.holdWatches('leases');
  clock.after(40_000, () =>
    server.change(leases, 'kube-node-lease/alive', (old) => ({ ...old, spec: { renewTime: 'now' } })),
  );
  const options = Promise.resolve({ ...defaultOptions, features: featuresOfVersion(version) });
  const component = managerOf(['node-lifecycle-controller'], options);
  await cluster.run({ component, seconds: 70, others: () => undefined }, new FaultyRun('no files'));
  expect(server.all(nodes).map(({ status }) => status.conditions?.[0]?.status)).toEqual([expected, 'Unknown']);
});
