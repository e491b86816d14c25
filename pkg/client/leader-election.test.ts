import { SystemClock, VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import { aborted } from '../base/signals.ts';
import { FaultyRun } from '../base/testing/faulty-run.ts';
import type { Lease } from '../generated/types/coordination-v1.ts';
import type { ApiClient } from './api-client.ts';
import { connectClient } from './connect-client.ts';
import { ClientError } from './client-error.ts';
import { runLeaderElection } from './leader-election.ts';
import { leases } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { MemoryCluster, type Component } from './testing/idempotence/memory-cluster.ts';
import { until } from '../base/testing/until.ts';

const clock = new SystemClock();
const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
const key = 'kube-system/test';
/** A candidate with the default timing of kube-scheduler and kube-controller-manager. */
const byDefault = {
  identity: 'a',
  lease: { namespace: 'kube-system', name: 'test' },
  leaseDurationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryPeriodMs: 2000,
};

class Candidate {
  readonly stop = new AbortController();
  leading = false;
  readonly ended: Promise<string>;
  constructor(server: FakeApiServer, identity: string, given = deps, renewDeadlineMs = 100) {
    const client = connectClient({ server: server.url }, deps);
    this.ended = runLeaderElection(
      {
        client,
        identity,
        lease: { namespace: 'kube-system', name: 'test' },
        leaseDurationMs: 1000,
        renewDeadlineMs,
        retryPeriodMs: 10,
        onLeading: async (signal) => {
          this.leading = true;
          await aborted(signal);
          this.leading = false;
        },
      },
      given,
      this.stop.signal,
    )
      .then(
        () => 'ended',
        (err: unknown) => (err as { code: string }).code,
      )
      .finally(() => client.close());
  }
}

async function withServer(
  body: (
    server: FakeApiServer,
    candidate: (identity: string, given?: typeof deps, renewDeadlineMs?: number) => Candidate,
  ) => Promise<void>,
): Promise<void> {
  const server = new FakeApiServer(deps);
  await server.start();
  const all: Candidate[] = [];
  try {
    await body(server, (identity, given, renewDeadlineMs) => {
      const candidate = new Candidate(server, identity, given, renewDeadlineMs);
      all.push(candidate);
      return candidate;
    });
  } finally {
    for (const candidate of all) candidate.stop.abort(new Error('test over'));
    await Promise.all(all.map(({ ended }) => ended));
    await server.stop();
  }
}
const holder = (server: FakeApiServer): string | undefined => server.get(leases, key)?.spec.holderIdentity;

test('a server that comes up after a minute has a leader within half a second', async () => {
  const virtual = new VirtualClock();
  const response = (lease: Lease): Promise<Lease> =>
    virtual.nowMs() < 60_000
      ? Promise.reject(new ClientError('unavailable', 'connection refused', { status: 0, reason: '' }))
      : Promise.resolve(lease);
  const free: Lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: {}, spec: {} };
  const client = {
    get: () => response(free),
    update: (_: unknown, lease: Lease) => response(lease),
  } as unknown as ApiClient;
  const stop = new AbortController();
  let leading = false;
  const ended = runLeaderElection(
    {
      client,
      ...byDefault,
      onLeading: async (signal) => {
        leading = true;
        await aborted(signal);
      },
    },
    { ...deps, clock: virtual },
    stop.signal,
  );
  await virtual.advanceAsync(59_999);
  expect(leading).toBe(false);
  await virtual.advanceAsync(501);
  expect(leading).toBe(true);
  stop.abort(new Error('test over'));
  await ended;
});

test('a leader renews three times per lease duration, and steps down before others may take over', async () => {
  const virtual = new VirtualClock();
  const updates: number[] = [];
  let isUp = true;
  const client = {
    get: () => Promise.resolve({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: {}, spec: {} }),
    update: (_: unknown, lease: Lease) => {
      updates.push(virtual.nowMs());
      return isUp
        ? Promise.resolve(lease)
        : Promise.reject(new ClientError('unavailable', 'connection refused', { status: 0, reason: '' }));
    },
  } as unknown as ApiClient;
  let lostMs = 0;
  const ended = runLeaderElection(
    {
      client,
      ...byDefault,
      onLeading: aborted,
    },
    { ...deps, clock: virtual },
    new AbortController().signal,
  ).catch((err: unknown) => {
    lostMs = virtual.nowMs();
    return err;
  });
  await virtual.advanceAsync(10_000);
  expect(updates).toEqual([0, 5000, 10_000]);
  isUp = false;
  await virtual.advanceAsync(20_000);
  expect(await ended).toMatchObject({ code: 'LEADERSHIP_LOST' });
  expect(updates.slice(3)).toEqual([15_000, 17_000, 19_000, 21_000]);
  expect(lostMs).toBe(22_000);
});

/** Timers fire, but no Lease ever expires. */
class StoppedClock extends SystemClock {
  override monotonicMs(): number {
    return 0;
  }
}

test('a stopping leader releases the Lease, and another candidate takes over immediately', async () => {
  await withServer(async (server, candidate) => {
    const a = candidate('a', deps, 60_000);
    await until('a leads', () => a.leading);
    const b = candidate('b', { ...deps, clock: new StoppedClock() }, 60_000);
    const renewed = server.get(leases, key)?.spec.renewTime;
    await until('a renews', () => server.get(leases, key)?.spec.renewTime !== renewed);
    expect(b.leading).toBe(false);
    a.stop.abort(new Error('stop'));
    expect(await a.ended).toBe('ended');
    await until('b leads', () => b.leading);
    expect(server.get(leases, key)?.spec).toMatchObject({
      holderIdentity: 'b',
      leaseDurationSeconds: 1,
      leaseTransitions: 2 - 1,
    });
  });
});

test('a leader releases a Lease that a user has just changed, and preserves the change', async () => {
  await withServer(async (server, candidate) => {
    const leader = candidate('a', deps, 60_000);
    await until('it leads', () => leader.leading);
    server.change(leases, key, (old) => ({ ...old, metadata: { ...old.metadata, labels: { team: 'mine' } } }));
    leader.stop.abort(new Error('stop'));
    await leader.ended;
    expect(server.get(leases, key)).toMatchObject({
      metadata: { labels: { team: 'mine' } },
      spec: { holderIdentity: '' },
    });
  });
});

test('if a leader is killed at any write, another takes over only after the Lease expires', async () => {
  const leadsFrom: number[] = [];
  const candidate =
    (identity: string): Component =>
    (client, given, signal) => {
      const onLeading = async (until: AbortSignal): Promise<void> => {
        leadsFrom.push(given.clock.nowMs());
        await aborted(until);
      };
      return runLeaderElection({ ...byDefault, identity, client, onLeading }, given, signal);
    };
  const run = { seconds: 30, others: () => undefined };
  for (let killedAtWrite = 1; killedAtWrite <= 5; killedAtWrite++) {
    const world = new MemoryCluster();
    const faultyRun = new FaultyRun('no files', { killedAtWrite });
    await faultyRun.live(() => world.run({ ...run, component: candidate('a') }, faultyRun));
    const killedAtMs = world.clock.nowMs();
    leadsFrom.length = 0;
    await world.run({ ...run, component: candidate('b') }, new FaultyRun('no files'));
    const [leadsAtMs = 0] = leadsFrom;
    // The successor measures from when it first sees the Lease.
    expect(leadsAtMs - killedAtMs).toBeGreaterThanOrEqual(byDefault.leaseDurationMs);
    expect(leadsAtMs - killedAtMs).toBeLessThan(byDefault.leaseDurationMs + 2 * byDefault.retryPeriodMs);
    expect(world.server.get(leases, key)?.spec).toMatchObject({ holderIdentity: '', leaseTransitions: 1 });
  }
});

test('a leader that cannot renew stops leading and rejects', async () => {
  await withServer(async (server, candidate) => {
    const a = candidate('a');
    await until('a leads', () => a.leading);
    server.failNext(1000, 500, 'InternalError', (_, path) => path.includes('/leases/'));
    expect(await a.ended).toBe('LEADERSHIP_LOST');
    expect(a.leading).toBe(false);
    expect(holder(server)).toBe('a');
  });
});

/** Advances time as if the process had been suspended. */
class JumpingClock extends SystemClock {
  jumpedMs = 0;
  override monotonicMs(): number {
    return super.monotonicMs() + this.jumpedMs;
  }
}

test('a leader that was suspended for longer than its deadline retries before it gives up the Lease', async () => {
  await withServer(async (server, candidate) => {
    const jumping = new JumpingClock();
    const a = candidate('a', { ...deps, clock: jumping }, 5000);
    await until('a leads', () => a.leading);
    let tries = 0;
    server.failNext(3, 500, 'InternalError', (_, path) => {
      if (!path.includes('/leases/')) return false;
      if (tries++ === 0) jumping.jumpedMs = 60_000;
      return true;
    });
    await until('three renewals failed', () => tries === 3);
    const renewed = server.get(leases, key)?.spec.renewTime;
    await until('a renews again', () => server.get(leases, key)?.spec.renewTime !== renewed);
    expect(a.leading).toBe(true);
  });
});

test('a leader that finds another holder stops immediately', async () => {
  await withServer(async (server, candidate) => {
    const a = candidate('a', deps, 60_000);
    await until('a leads', () => a.leading);
    server.change(leases, key, (lease) => ({
      ...lease,
      spec: { ...lease.spec, holderIdentity: 'b', leaseDurationSeconds: 3600 },
    }));
    expect(await a.ended).toBe('LEADERSHIP_LOST');
    expect(holder(server)).toBe('b');
  });
});

test('a Lease is taken over only after its holder was silent for its full duration, whatever its timestamps say', async () => {
  await withServer(async (server, candidate) => {
    server.seed(leases, {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { namespace: 'kube-system', name: 'test' },
      spec: {
        holderIdentity: 'dead',
        leaseDurationSeconds: 1,
        renewTime: '2000-01-01T00:00:00.000000Z',
        leaseTransitions: 4,
      },
    } as Lease);
    const startMs = clock.monotonicMs();
    const a = candidate('a');
    await until('a leads', () => a.leading);
    expect(clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(1000);
    expect(server.get(leases, key)?.spec).toMatchObject({ holderIdentity: 'a', leaseTransitions: 5 });
  });
});
