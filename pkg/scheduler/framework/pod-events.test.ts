import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Resource } from '../../client/resource.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Event } from '../../generated/types/events-v1.ts';
import { type PodEvent, PodEvents } from './pod-events.ts';

const events: Resource<Event> = {
  group: 'events.k8s.io',
  version: 'v1',
  plural: 'events',
  kind: 'Event',
  namespaced: true,
};

const failure: PodEvent = { type: 'Warning', reason: 'FailedScheduling', action: 'Scheduling', note: 'no nodes' };

function pod(resourceVersion: string, name = 'p', schedulerName?: string): Pod {
  const metadata = { namespace: 'x', name, uid: 'u', resourceVersion };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [], schedulerName }, status: {} };
}

function make(hostname = 'm1') {
  const deps = { clock: new VirtualClock(Date.UTC(2020, 0)), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  return { ...deps, server, transport, recorder: new PodEvents(transport.client(deps), hostname, deps) };
}

test('repeated events become a series; a new version of the pod gets its own event', async () => {
  const { clock, server, recorder } = make();
  for (const version of ['1', '2', '2', '2', '2']) {
    recorder.record(pod(version), failure);
    await recorder.flush();
  }
  const counts = (): unknown => server.all(events).map(({ series }) => series?.count);
  expect(counts()).toEqual([undefined, 2]);
  expect(server.all(events)[0]).toMatchObject({
    reportingController: 'default-scheduler',
    reportingInstance: 'default-scheduler-m1',
    regarding: { kind: 'Pod', name: 'p', resourceVersion: '1' },
    note: 'no nodes',
  });
  expect(server.all(events)[0]?.deprecatedCount).toBeUndefined();

  await advanceSeconds(clock, 360);
  expect({ counts: counts(), timers: clock.pendingTimers }).toEqual({ counts: [undefined, 4], timers: 0 });
});

test('an event is written once after an outage', async () => {
  const { clock, server, transport, recorder } = make();
  transport.isAway = true;
  recorder.record(pod('1'), failure);
  await advanceSeconds(clock, 60);
  transport.isAway = false;
  await advanceSeconds(clock, 10);
  expect(server.all(events).map(({ eventTime, series }) => [eventTime, series])).toEqual([
    ['2020-01-01T00:00:00.000000Z', undefined],
  ]);
});

test('long names of the pod, the profile and the host, and a long note, give a valid event', async () => {
  const { server, recorder } = make('h'.repeat(253));
  recorder.record(pod('1', 'p'.repeat(253), `${'s'.repeat(62)}.example.com`), { ...failure, note: 'é'.repeat(1024) });
  await recorder.flush();
  expect(server.all(events)).toMatchObject([{ reportingController: 's'.repeat(62) }]);
});

test('a slow write delays the later events of its pod only', async () => {
  const { transport, recorder } = make();
  for (const name of ['a', 'a', 'b']) recorder.record(pod(name, name), { ...failure, reason: `Reason${name}` });
  // No response has arrived yet.
  await Promise.resolve();
  expect(transport.takeCalls()).toEqual({ 'create events': 2 });
  await recorder.flush();
  expect(transport.takeCalls()).toEqual({ 'patch events': 1 });
});
