import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { csiDrivers, csiNodes, nodes } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { until } from '../../../base/testing/until.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { CSIDriver } from '../../../generated/types/storage-v1.ts';
import type { CsiDriver } from './csi-driver.ts';
import { CsiDrivers } from './csi-drivers.ts';
import { csiLimits } from './csi-limits.ts';

test('refreshes the volume limit when the CSIDriver requests it', async () => {
  const deps = { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger };
  const server = new FakeApiServer(deps);
  await server.start();
  const client = connectClient({ server: server.url }, deps);
  const stop = new AbortController();
  let volumesMax = 5;
  const driver = {
    info: async () => Promise.resolve({ node_id: 'n', max_volumes_per_node: volumesMax }),
    close: () => undefined,
  } as unknown as CsiDriver;
  const drivers = new CsiDrivers({ nodeName: 'w1', connect: () => driver, client: () => client });
  const count = (): number | undefined => server.get(csiNodes, 'w1')?.spec.drivers[0]?.allocatable?.count;
  server.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1' }, spec: {}, status: {} } as Node);
  server.seed(csiDrivers, { apiVersion: 'storage.k8s.io/v1', kind: 'CSIDriver', metadata: { name: 'd' }, spec: {} });
  const running = csiLimits(client, drivers, deps).run(stop.signal);
  try {
    await drivers.register({ name: 'd', endpoint: '/d.sock', versions: ['1.0.0'] }, stop.signal);
    expect(count()).toBe(5);
    volumesMax = 8;
    server.change(
      csiDrivers,
      'd',
      (old) => ({ ...old, spec: { nodeAllocatableUpdatePeriodSeconds: 10 } }) as CSIDriver,
    );
    await until('the new limit', () => count() === 8);
  } finally {
    stop.abort(new Error('test over'));
    await running;
    client.close();
    await server.stop();
  }
});
