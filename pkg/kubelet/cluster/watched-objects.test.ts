import { afterEach, expect, test } from '@jest/globals';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { configMaps } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { WatchedObjects } from './watched-objects.ts';

const deps = { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger };
const server = new FakeApiServer(deps);
const transport = new MemoryTransport(server);
const objects = new WatchedObjects(transport.client(deps), () => undefined, deps);
afterEach(() => objects.close());

test('while the API server is down, only the first read of an object blocks', async () => {
  server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'a', name: 'web' } });
  transport.isAway = true;
  /** Returns how many seconds it takes to read the object. */
  const read = async (): Promise<readonly [seconds: number, found: unknown]> => {
    const startMs = deps.clock.nowMs();
    let response: unknown = 'waiting';
    const reading = objects.read('configMaps', 'a', 'web').then((found) => {
      response = found;
    });
    while (response === 'waiting') await advanceSeconds(deps.clock, 1);
    await reading;
    return [(deps.clock.nowMs() - startMs) / 1000, response];
  };
  expect((await read())[0]).toBeGreaterThanOrEqual(3);
  const [seconds, found] = await read();
  expect(found).toBeUndefined();
  expect(seconds).toBeLessThanOrEqual(1);
  transport.isAway = false;
  await advanceSeconds(deps.clock, 60);
  expect((await read())[1]).toMatchObject({ object: { metadata: { name: 'web' } } });
});
