import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { createRegistry } from '../base/metrics/metrics.ts';
import { SeededRandom } from '../base/random.ts';
import { noteRollback } from '../base/rollbacks.ts';
import { ApiClient } from './api-client.ts';
import { connectionError } from './client-error.ts';
import type { DropReason } from './dropped-events.ts';
import { EventRecorder, type EventText, recordersOf } from './event-recorder.ts';
import { rejectedEvents } from './rejected-events.ts';
import { events, namespaces } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { MemoryTransport } from './testing/memory-transport.ts';
import { advanceSeconds, settled } from './testing/virtual-time.ts';
import type { Transport } from './transport.ts';

const pod = { kind: 'Pod', namespace: 'x', name: 'p' };
const normal: EventText = { type: 'Normal', reason: 'Started', message: 'started' };
const warning: EventText = { type: 'Warning', reason: 'Failed', message: 'failed' };
const registry = createRegistry();

async function scrape(reason: DropReason): Promise<number> {
  const line = new RegExp(`^coxswain_events_dropped_total\\{reason="${reason}"\\} (\\d+)$`, 'm');
  return Number(line.exec(await registry.metrics())?.[1]);
}

/** Returns by how much `action` increases the metric. */
async function dropsOf(reason: DropReason, action: () => Promise<void>): Promise<number> {
  const before = await scrape(reason);
  await action();
  return (await scrape(reason)) - before;
}

function make(wrap = (transport: Transport): Transport => transport) {
  const deps = { clock: new VirtualClock(Date.UTC(2020, 0)), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = new ApiClient({ server: 'http://memory' }, wrap(transport), { token: () => undefined }, deps);
  return { ...deps, server, transport, client, recorder: recordersOf(client.named('tester'), deps)('tester') };
}

test.each([
  [normal, warning],
  [warning, normal],
])('events of one type do not use up the limit of the other', async (many, one) => {
  const { server, recorder } = make();
  const dropped = await dropsOf('rate_limited', async () => {
    for (let index = 0; index < 30; index++) recorder.record(pod, many);
    recorder.record(pod, one);
    await recorder.flush();
  });
  expect({ dropped, types: server.all(events).map(({ type }) => type) }).toEqual({
    dropped: 5,
    types: [many.type, one.type],
  });
});

test('an event is written after an outage, with the time at which it was recorded', async () => {
  const { clock, server, transport, recorder } = make();
  transport.isAway = true;
  recorder.record(pod, warning);
  await advanceSeconds(clock, 90);
  transport.isAway = false;
  await advanceSeconds(clock, 10);
  expect(server.all(events)).toMatchObject([{ count: 1, lastTimestamp: '2020-01-01T00:00:00Z' }]);
});

test('an event is dropped after 12 attempts', async () => {
  const { clock, transport, recorder } = make();
  transport.isAway = true;
  recorder.record(pod, warning);
  expect(await dropsOf('unavailable', () => advanceSeconds(clock, 600))).toBe(1);
  expect(transport.takeCalls()).toEqual({ 'create events': 1, 'patch events': 11 });
});

test('a retry after a lost response creates no duplicate', async () => {
  let responses = 0;
  const { clock, server, recorder } = make((transport) => ({
    send: async (request) => {
      const response = await transport.send(request);
      if (responses++ === 0) throw connectionError('connection lost');
      return response;
    },
    close: () => undefined,
  }));
  recorder.record(pod, warning);
  await settled();
  recorder.record(pod, warning);
  await advanceSeconds(clock, 10);
  expect(server.all(events)).toMatchObject([{ count: 2 }]);
});

test('closing the client ends the retries', async () => {
  const { clock, client, transport, recorder } = make();
  transport.isAway = true;
  recorder.record(pod, warning);
  await settled();
  const close = (): Promise<void> => {
    client.close();
    return recorder.flush();
  };
  expect({ dropped: await dropsOf('shutdown', close), timers: clock.pendingTimers }).toEqual({ dropped: 1, timers: 0 });
});

test('a full queue drops Normal events before Warnings', async () => {
  const { server, recorder } = make();
  const dropped = await dropsOf('queue_full', () => {
    for (let index = 0; index < 1011; index++)
      recorder.record({ ...pod, name: `p${index}` }, index === 1 ? warning : normal);
    return recorder.flush();
  });
  expect({ dropped, second: server.all(events)[1]?.type }).toEqual({ dropped: 10, second: 'Warning' });
});

test('a rejected event is counted and reported to the test runner, and not retried', async () => {
  const { onRejected } = rejectedEvents;
  expect(onRejected).toBeDefined();
  const reported: string[] = [];
  rejectedEvents.onRejected = (event) => reported.push(event);
  const { server, recorder } = make();
  server.failNext(1, 403, 'Forbidden');
  recorder.record(pod, warning);
  const dropped = await dropsOf('rejected', () => recorder.flush()).finally(() => {
    rejectedEvents.onRejected = onRejected;
  });
  expect({ dropped, reported, written: server.all(events) }).toEqual({
    dropped: 1,
    reported: ['Failed of p'],
    written: [],
  });
});

test('an event in a terminating namespace does not count as rejected', async () => {
  const { server, recorder } = make();
  server.seed(namespaces, { metadata: { name: 'x', deletionTimestamp: '2020-01-01T00:00:00Z' } });
  const record = (): Promise<void> => {
    recorder.record(pod, warning);
    return recorder.flush();
  };
  expect(await dropsOf('namespace_deleted', record)).toBe(1);
});

test.each([
  { kind: 'Pod', namespace: 'x', name: 'a'.repeat(253) },
  { kind: 'ClusterRole', name: 'system:node' },
  { kind: 'IPAddress', name: 'fd00::1' },
  { kind: 'Node', name: '' },
])('an event about a $kind gets a valid name', async (object) => {
  const { server, recorder } = make();
  recorder.record(object, warning);
  await recorder.flush();
  expect(server.all(events)).toMatchObject([{ involvedObject: object }]);
});

test('a long message is not cut inside a character', async () => {
  const { server, recorder } = make();
  recorder.record(pod, { ...warning, message: `a${'😀'.repeat(600)}` });
  await recorder.flush();
  expect(server.all(events)[0]?.message).toBe(`a${'😀'.repeat(511)}\ufffd`);
});

test('a component has one recorder', () => {
  const { client, clock, random, logger } = make();
  const recorderOf = recordersOf(client, { clock, random, logger });
  expect(recorderOf('a')).toBe(recorderOf('a'));
});

test('writes an event that immediately follows another', async () => {
  const deps = { clock: new VirtualClock(), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const recorder = new EventRecorder(new MemoryTransport(server).client(deps), { component: 'tester' }, deps);
  const record = (name: string): void =>
    recorder.record({ kind: 'Pod', namespace: 'x', name }, { type: 'Normal', reason: 'Told', message: name });
  const stepsMax = 200;
  for (let steps = 0; steps < stepsMax; steps++) {
    record(`first-${String(steps)}`);
    for (let step = 0; step < steps; step++) await Promise.resolve();
    record(`second-${String(steps)}`);
    await settled();
    expect({ steps, written: server.all(events).length }).toEqual({ steps, written: 2 * (steps + 1) });
  }
});

test('a rollback resets the limit and the count', async () => {
  const { server, recorder } = make();
  for (let index = 0; index < 30; index++) recorder.record(pod, normal);
  await recorder.flush();
  noteRollback();
  recorder.record(pod, normal);
  await recorder.flush();
  expect(server.all(events).filter(({ count }) => count === 1)).toHaveLength(1);
});

test('events that are waiting at a rollback are not written', async () => {
  const { server, recorder } = make();
  recorder.record(pod, normal);
  recorder.record(pod, warning);
  noteRollback();
  await recorder.flush();
  expect(server.all(events).map(({ type }) => type)).not.toContain('Warning');
});
