import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { Informer } from '../../client/informer.ts';
import { nodes } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { announcer } from './announcer.ts';
import { Kernel } from './testing/kernel.ts';

test('holds the assigned addresses, and leaves routes and rules to the CNI plugin', async () => {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const client = new MemoryTransport(server).client(deps);
  const kernel = new Kernel();
  const informer = new Informer(client, nodes, {}, deps);
  const assign = async (addresses: string | null): Promise<void> => {
    const body = { metadata: { annotations: { 'coxswain.io/load-balancer-addresses': addresses } } };
    const patched = client.patch(nodes, { name: 'w1' }, { type: 'merge', body });
    await advanceSeconds(clock, 1);
    await patched;
  };
  server.seed(nodes, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w1' },
    spec: {},
    status: { addresses: [{ type: 'InternalIP', address: '192.168.1.101' }] },
  });
  const stop = new AbortController();
  const running = runServices([informer, announcer('w1', { ...deps, nodes: informer, run: kernel.run })], stop.signal);
  await assign('192.168.1.200');
  expect([...kernel.addresses.keys()]).toEqual(['192.168.1.101', '192.168.1.200']);
  expect([...kernel.announced]).toEqual(['192.168.1.200']);
  kernel.addresses.delete('192.168.1.200');
  await advanceSeconds(clock, 31);
  expect(kernel.addresses.has('192.168.1.200')).toBe(true);
  await assign(null);
  expect([[...kernel.addresses.keys()], kernel.routes.size, kernel.rules]).toEqual([['192.168.1.101'], 0, []]);
  stop.abort(new Error('test over'));
  await running;
});
