import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { csiNodes, nodes } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { CsiDriver } from './csi-driver.ts';
import { CsiDrivers } from './csi-drivers.ts';

/** Registers these drivers at the same time. */
async function register(names: readonly string[], info: object): Promise<FakeApiServer> {
  const deps = { clock: new VirtualClock(0), random: new SeededRandom(1), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const metadata = { name: 'w1', labels: { a: 'b' } };
  server.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata, spec: {}, status: {} } as Node);
  const client = new MemoryTransport(server).client(deps);
  const driver = { info: async () => Promise.resolve({ node_id: 'n', ...info }), close: () => undefined };
  const drivers = new CsiDrivers({
    nodeName: 'w1',
    connect: () => driver as unknown as CsiDriver,
    client: () => client,
  });
  const { signal } = new AbortController();
  await Promise.all(names.map(async (name) => drivers.register({ name, endpoint: '', versions: ['1.0.0'] }, signal)));
  return server;
}

test('drivers that register at the same time all get their node ID into the annotation', async () => {
  const { annotations } = (await register(['a', 'b'], {})).get(nodes, 'w1')?.metadata ?? {};
  expect(annotations?.['csi.volume.kubernetes.io/nodeid']).toBe('{"a":"n","b":"n"}');
});

test('a volume limit beyond int32 is capped', async () => {
  const server = await register(['a'], { max_volumes_per_node: '9223372036854775807' });
  expect(server.get(csiNodes, 'w1')?.spec.drivers[0]?.allocatable).toEqual({ count: 2 ** 31 - 1 });
});

test('a topology key can be the name of a property of objects', async () => {
  const server = await register(['a'], { accessible_topology: { segments: { valueOf: 'x' } } });
  expect(server.get(nodes, 'w1')?.metadata.labels).toEqual({ a: 'b', valueOf: 'x' });
});
