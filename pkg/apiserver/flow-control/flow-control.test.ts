import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { SeededRandom, randomInt } from '../../base/random.ts';
import { Cancellation } from '../../base/signals.ts';
import { put, testDeps, user, type TestDeps } from '../authentication/testdata/deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { parseRequestInfo } from '../contracts/request-info.ts';
import { flowSchemas, priorityLevels } from '../bootstrap/flow-control.ts';
import { allocateSeats } from './allocation.ts';
import { noDemand } from './demand.ts';
import { dumpEndpoints } from './dump.ts';
import { seatsOf } from './estimate.ts';
import { FlowController, type Admission } from './flow-controller.ts';
import { shuffleShard } from './shuffle-sharding.ts';
import { distributeSeats, limitsOf, type LevelSpec } from './limits.ts';
import { QueueSet, type SeatRequest } from './queue-set.ts';

const group = 'flowcontrol.apiserver.k8s.io';
const never = new Cancellation();
const level = (name: string, shares: number, more: Partial<LevelSpec> = {}): LevelSpec => ({
  name,
  uid: '',
  exempt: false,
  shares,
  lendablePercent: 0,
  ...more,
});
const settle = async (): Promise<void> => {
  for (let i = 0; i < 20; i++)
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
};

describe('seats', () => {
  test('are distributed by shares, rounded up; a level lends a part of its own and borrows up to its limit', () => {
    const limits = limitsOf(
      [level('a', 10, { lendablePercent: 50, borrowingPercent: 20 }), level('b', 20), level('e', 0, { exempt: true })],
      100,
    );
    expect(Object.fromEntries(limits)).toEqual({
      a: { nominal: 34, min: 17, max: 41 },
      b: { nominal: 67, min: 67, max: 167 },
      e: { nominal: 0, min: 0, max: 100 },
    });
  });

  test('of the default levels are those of a real server with 600', () => {
    const names = [
      'exempt',
      'catch-all',
      'global-default',
      'leader-election',
      'node-high',
      'system',
      'workload-high',
      'workload-low',
    ];
    const shares = [0, 5, 20, 10, 40, 30, 40, 100];
    const limits = limitsOf(
      names.map((name, i) => level(name, shares[i] as number)),
      600,
    );
    expect(names.map((name) => limits.get(name)?.nominal)).toEqual([0, 13, 49, 25, 98, 74, 98, 245]);
  });

  test('are divided in proportion to demand, within bounds, and add up', () => {
    expect(
      allocateSeats(10, [
        { target: 8, lower: 6, upper: 20 },
        { target: 8, lower: 0, upper: 20 },
        { target: 4, lower: 0, upper: 20 },
      ])?.map((part) => part.toFixed(2)),
    ).toEqual(['6.00', '2.67', '1.33']);
    expect(allocateSeats(10, [{ target: 1, lower: 11, upper: 20 }])).toBeUndefined();
    const random = new SeededRandom(7);
    for (let round = 0; round < 300; round++) {
      const claims = Array.from({ length: randomInt(random, 1, 8) }, () => {
        const lower = randomInt(random, 0, 20);
        return { lower, upper: lower + randomInt(random, 0, 60), target: lower + random.next() * 40 };
      });
      const [low, high] = [
        claims.reduce((sum, { lower }) => sum + lower, 0),
        claims.reduce((sum, { upper }) => sum + upper, 0),
      ];
      const sum = randomInt(random, low, high + 1);
      const parts = allocateSeats(sum, claims) ?? [];
      expect(parts.reduce((so, part) => so + part, 0)).toBeCloseTo(sum, 3);
      parts.forEach((part, i) => {
        expect(part).toBeGreaterThanOrEqual((claims[i]?.lower ?? 0) - 1e-6);
        expect(part).toBeLessThanOrEqual((claims[i]?.upper ?? 0) + 1e-6);
      });
    }
  });

  test('that are unused are lent to levels that need them, and returned', () => {
    const limits = limitsOf([level('busy', 10), level('idle', 90, { lendablePercent: 90 })], 100);
    const at = (busy: number, idle: number): Record<string, number> =>
      Object.fromEntries(
        distributeSeats(
          [
            {
              name: 'busy',
              exempt: false,
              limits: limits.get('busy') as never,
              demand: { ...noDemand, highWatermark: busy, smoothed: busy },
            },
            {
              name: 'idle',
              exempt: false,
              limits: limits.get('idle') as never,
              demand: { ...noDemand, highWatermark: idle, smoothed: idle },
            },
          ],
          100,
        ),
      );
    expect(at(80, 0)).toEqual({ busy: 90, idle: 10 });
    expect(at(80, 90)).toEqual({ busy: 10, idle: 90 });
  });

  test('that a list needs increase with its size', () => {
    const sizeOf = () => ({ count: 1000, averageBytes: 500 });
    const seats = (url: string): number => seatsOf(parseRequestInfo('GET', url), sizeOf, 100);
    expect(seats('/api/v1/pods')).toBe(5);
    expect(seats('/api/v1/pods?limit=100')).toBe(1);
    expect(seats('/api/v1/namespaces/a/pods/p')).toBe(1);
    expect(seats('/api/v1/pods?watch=1')).toBe(1);
    expect(seats('/api/v1/pods?watch=1&sendInitialEvents=true')).toBe(5);
    expect(seatsOf(parseRequestInfo('GET', '/api/v1/pods'), () => ({ count: 100_000, averageBytes: 2000 }), 600)).toBe(
      10,
    );
    expect(seatsOf(parseRequestInfo('GET', '/api/v1/pods'), () => ({ count: 100_000, averageBytes: 2000 }), 13)).toBe(
      2,
    );
  });
});

test('a shard has distinct queues, the same for the same flow', () => {
  for (let i = 0; i < 200; i++) {
    const shard = shuffleShard('schema', `user-${i}`, 64, 6);
    expect(new Set(shard).size).toBe(6);
    expect(shard.every((queue) => queue >= 0 && queue < 64)).toBe(true);
    expect(shuffleShard('schema', `user-${i}`, 64, 6)).toEqual(shard);
  }
});

describe('queues', () => {
  const work = (shard: readonly number[], seats = 1): SeatRequest => ({
    seats,
    shard,
    schema: 's',
    distinguisher: '',
    about: {},
  });
  const queues = (limit: number, clock = new VirtualClock(), more: object = {}): QueueSet =>
    new QueueSet({ queues: 8, lengthMax: 2, waitMsMax: 15_000, ...more }, limit, clock);

  test('a full level queues requests; a full queue rejects them', async () => {
    const set = queues(1);
    const first = await set.enter(work([0]), never);
    const second = set.enter(work([0]), never);
    const third = set.enter(work([0]), never);
    expect(await set.enter(work([0]), never)).toBe('queue-full');
    expect([set.executing, set.waiting, set.seatsInUse]).toEqual([1, 2, 1]);
    (first as () => void)();
    const release = await second;
    (release as () => void)();
    (release as () => void)();
    expect([set.executing, set.waiting]).toEqual([1, 0]);
    ((await third) as () => void)();
    expect([set.executing, set.seatsInUse]).toEqual([0, 0]);
  });

  test('without queues a full level rejects requests', async () => {
    const set = queues(1, new VirtualClock(), { queues: 0 });
    await set.enter(work([]), never);
    expect(await set.enter(work([]), never)).toBe('concurrency-limit');
  });

  test('a request leaves the queue at the time limit, or when the client disconnects', async () => {
    const clock = new VirtualClock();
    const set = queues(1, clock);
    await set.enter(work([0]), never);
    const gone = new Cancellation();
    const waiting = [set.enter(work([0]), never), set.enter(work([0]), gone)];
    gone.abort(new Error('the client has gone'));
    expect(await waiting[1]).toBe('cancelled');
    clock.advance(15_000);
    expect(await waiting[0]).toBe('time-out');
    expect(set.waiting).toBe(0);
  });

  test('a flow with many requests does not block one with few', async () => {
    const clock = new VirtualClock();
    const set = queues(1, clock, { lengthMax: 100 });
    const order: string[] = [];
    const run = (name: string, shard: readonly number[]): Promise<void> =>
      set.enter(work(shard), never).then((release) => {
        order.push(name);
        clock.advance(10);
        (release as () => void)();
      });
    const blocker = await set.enter(work([7]), never);
    const all = [...Array.from({ length: 20 }, () => run('flood', [0])), run('quiet', [1])];
    (blocker as () => void)();
    await Promise.all(all);
    expect(order.indexOf('quiet')).toBeLessThan(3);
  });

  test('a request with more seats than the level runs alone', async () => {
    const set = queues(2);
    const wide = set.enter(work([0], 5), never);
    expect(typeof (await wide)).toBe('function');
    const next = set.enter(work([1]), never);
    expect(set.waiting).toBe(1);
    ((await wide) as () => void)();
    expect(typeof (await next)).toBe('function');
  });

  test('more seats admit more requests at once', async () => {
    const set = queues(1);
    await set.enter(work([0]), never);
    const waiting = set.enter(work([1]), never);
    set.setLimit(2);
    expect(typeof (await waiting)).toBe('function');
  });
});

describe('the controller', () => {
  async function start(serverSeats = 600): Promise<{
    readonly deps: TestDeps;
    readonly flows: FlowController;
    readonly send: (name: string, url?: string, ...groups: string[]) => Promise<Admission>;
    readonly stop: () => Promise<void>;
  }> {
    const deps = testDeps();
    for (const object of priorityLevels()) await put(deps, group, 'prioritylevelconfigurations', object);
    for (const object of flowSchemas('2026-03-01T00:00:00Z')) await put(deps, group, 'flowschemas', object);
    const flows = new FlowController({ serverSeats, waitMsMax: 15_000 }, deps, () => undefined);
    const controller = new AbortController();
    const running = [...flows.mirrors, flows].map((service) => service.run(controller.signal));
    await Promise.all(flows.mirrors.map((mirror) => mirror.waitForSync()));
    await settle();
    return {
      deps,
      flows,
      send: (name, url = '/api/v1/namespaces/ns/pods', ...groups) =>
        flows.admit(user(name, ...groups), parseRequestInfo('GET', url), never),
      stop: async () => {
        controller.abort();
        await Promise.all(running);
      },
    };
  }

  test('classifies requests by the stored FlowSchemas', async () => {
    const { send, stop } = await start();
    expect((await send('admin', undefined, 'system:masters')).level).toBe('exempt');
    expect((await send('x', '/healthz')).level).toBe('exempt');
    expect((await send('system:node:a', '/api/v1/nodes/a', 'system:nodes')).level).toBe('node-high');
    expect((await send('system:kube-scheduler')).level).toBe('workload-high');
    expect((await send('system:serviceaccount:ns:a', undefined, 'system:serviceaccounts')).level).toBe('workload-low');
    const anyone = await send('alice');
    expect(anyone.level).toBe('global-default');
    expect(anyone.schemaUid).toMatch(/^[-0-9a-f]{36}$/);
    await stop();
  });

  test('follows changes: a new level, a schema for it, and a schema without a level', async () => {
    const { deps, send, flows, stop } = await start();
    const schema = (name: string, to: string): JsonObject => ({
      kind: 'FlowSchema',
      apiVersion: `${group}/v1`,
      metadata: { name },
      spec: {
        priorityLevelConfiguration: { name: to },
        matchingPrecedence: 50,
        rules: [
          {
            subjects: [{ kind: 'User', user: { name: 'alice' } }],
            resourceRules: [
              { verbs: ['*'], apiGroups: ['*'], resources: ['*'], clusterScope: true, namespaces: ['*'] },
            ],
          },
        ],
      },
    });
    await put(deps, group, 'flowschemas', schema('mine', 'special'));
    await settle();
    expect((await send('alice')).level).toBe('global-default');
    const status = async (): Promise<unknown> =>
      (
        (await deps.storage.get(storedAt(group, 'flowschemas'), { namespace: '', name: 'mine' }))?.object[
          'status'
        ] as JsonObject
      )['conditions'];
    expect(await status()).toEqual([
      {
        type: 'Dangling',
        status: 'True',
        lastTransitionTime: '2026-03-01T12:00:00Z',
        reason: 'NotFound',
        message:
          'This FlowSchema references the PriorityLevelConfiguration object named "special" but there is no such object',
      },
    ]);
    await put(deps, group, 'prioritylevelconfigurations', {
      kind: 'PriorityLevelConfiguration',
      apiVersion: `${group}/v1`,
      metadata: { name: 'special' },
      spec: { type: 'Limited', limited: { nominalConcurrencyShares: 1, limitResponse: { type: 'Reject' } } },
    });
    await settle();
    expect(await send('alice')).toMatchObject({ level: 'special' });
    expect(await status()).toMatchObject([
      {
        status: 'False',
        reason: 'Found',
        message: 'This FlowSchema references the PriorityLevelConfiguration object named "special" and it exists',
      },
    ]);
    expect(flows.levels.find(({ spec }) => spec.name === 'special')?.limits.nominal).toBe(Math.ceil(600 / 246));
    await stop();
  });

  test('a full level rejects requests while others continue; seats are lent on demand and shown in the debug endpoints', async () => {
    const { send, flows, stop, deps } = await start(60);
    const held: Admission[] = [];
    const limit = flows.levels.find(({ spec }) => spec.name === 'catch-all')?.set.limit ?? 0;
    for (let i = 0; i < limit; i++)
      held.push(
        await flows.admit(
          { name: 'x', uid: '', groups: ['nobody'], extra: {} },
          parseRequestInfo('GET', '/version'),
          never,
        ),
      );
    expect(held.every(({ release }) => release !== undefined)).toBe(true);
    expect(
      await flows.admit(
        { name: 'x', uid: '', groups: ['nobody'], extra: {} },
        parseRequestInfo('GET', '/version'),
        never,
      ),
    ).toMatchObject({ level: 'catch-all', refusal: 'concurrency-limit' });
    expect((await send('alice')).release).toBeDefined();
    deps.clock.advance(10_000);
    expect(flows.levels.find(({ spec }) => spec.name === 'catch-all')?.set.limit).toBeGreaterThan(limit);
    const text = async (name: string): Promise<string> => {
      const response = await dumpEndpoints(flows)
        .find(({ path }) => path.endsWith(name))
        ?.handle({ info: parseRequestInfo('GET', `/debug/x?includeRequestDetails=1`) } as never);
      return (response as { readonly body: string }).body;
    };
    expect(await text('dump_priority_levels')).toMatch(
      /^PriorityLevelName, +ActiveQueues, +IsIdle, +IsQuiescing, +WaitingRequests, +ExecutingRequests\n/,
    );
    expect(await text('dump_priority_levels')).toMatch(new RegExp(`\ncatch-all, +0, +false, +false, +0, +${limit}\n`));
    expect((await text('dump_queues')).split('\n').length).toBe(2 + 128 * 3 + 16 + 64 * 2);
    expect(await text('dump_requests')).toMatch(/AdditionalLatency, +UserName, +Verb/);
    await stop();
  });
});
