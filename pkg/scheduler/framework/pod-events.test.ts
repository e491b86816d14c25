import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { connectClient } from '../../client/connect-client.ts';
import type { Resource } from '../../client/resource.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Event } from '../../generated/types/events-v1.ts';
import { PodEvents } from './pod-events.ts';

const events: Resource<Event> = {
  group: 'events.k8s.io',
  version: 'v1',
  plural: 'events',
  kind: 'Event',
  namespaced: true,
};

test('repeated events become a series; a new version of the pod gets its own event', async () => {
  const deps = { clock: new SystemClock(), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  await server.start();
  const client = connectClient({ server: server.url }, deps);
  const recorder = new PodEvents(client, 'm1', deps);
  const pod = (resourceVersion: string): Pod =>
    ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name: 'p', uid: 'u', resourceVersion },
      spec: {},
      status: {},
    }) as unknown as Pod;
  const reject = (version: string): void => {
    recorder.record(pod(version), {
      type: 'Warning',
      reason: 'FailedScheduling',
      action: 'Scheduling',
      note: 'no nodes available to schedule pods',
    });
  };
  reject('1');
  reject('2');
  reject('2');
  reject('2');
  await recorder.flush();
  const all = server.all(events);
  expect(all.map(({ series }) => series?.count)).toEqual([undefined, 2]);
  expect(all[0]).toMatchObject({
    reportingController: 'default-scheduler',
    reportingInstance: 'default-scheduler-m1',
    regarding: { kind: 'Pod', name: 'p', resourceVersion: '1' },
    note: 'no nodes available to schedule pods',
  });
  expect(all[0]?.deprecatedCount).toBeUndefined();
  client.close();
  await server.stop();
});
