import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { VirtualDependencies } from '../../../base/testing/service-rig.ts';
import { stub } from '../../../base/testing/stub.ts';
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

describe('a driver', () => {
  const { signal } = new AbortController();
  const plugin = { name: 'disk', endpoint: '', versions: ['1.0.0'] };

  async function besideOtherDriver(info: object) {
    const server = await register(['other'], {});
    const transport = new MemoryTransport(server);
    const client = transport.client(new VirtualDependencies());
    const driver = { info: async () => ({ node_id: 'n', ...info }), close: jest.fn() };
    const drivers = new CsiDrivers({ nodeName: 'w1', connect: () => stub(driver), client: () => client });
    return { server, transport, driver, drivers };
  }

  test.each([
    ['this kubelet requires 1.x', '0.3.0', {}],
    ['returned no node ID', '1.0.0', { node_id: '' }],
    ['topology value collision', '1.0.0', { accessible_topology: { segments: { a: 'c' } } }],
  ])('is rejected: %s', async (message, version, info) => {
    const { drivers } = await besideOtherDriver(info);
    await expect(drivers.register({ ...plugin, versions: [version] }, signal)).rejects.toThrow(message);
    expect(() => drivers.need('disk')).toThrow('not found in the list');
  });

  test('is listed once, despite conflicts and restarts, until it unregisters', async () => {
    const { drivers, driver, server, transport } = await besideOtherDriver({});
    transport.conflicts.set('update csinodes', 2);
    await drivers.register(plugin, signal);
    await drivers.register(plugin, signal);
    expect(server.get(csiNodes, 'w1')?.spec.drivers).toMatchObject([{ name: 'other' }, { name: 'disk' }]);
    await drivers.unregister('disk', signal);
    expect(server.get(csiNodes, 'w1')?.spec.drivers).toMatchObject([{ name: 'other' }]);
    expect(server.get(nodes, 'w1')?.metadata.annotations).toEqual({
      'csi.volume.kubernetes.io/nodeid': '{"other":"n"}',
    });
    expect(drivers.get('disk')).toBeUndefined();
    expect(driver.close).toHaveBeenCalledTimes(2);
  });
});
