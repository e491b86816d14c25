import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { services } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { withoutGateways } from './gateway-api.ts';
import { planServices } from './gateway-services.ts';
import { ensureServices } from './publish-plan.ts';

test('disabling the Gateway API deletes the Services of Gateways, and no others', async () => {
  const deps = { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const labels = { 'coxswain.io/gateway-namespace': 'shop' };
  for (const metadata of [{ name: 'gateway-shop-edge', labels }, { name: 'ingress' }])
    server.seed(services, { metadata: { namespace: 'kube-system', ...metadata }, spec: {} } as never);
  const source = withoutGateways(new MemoryTransport(server).client(deps));
  await source
    .planner({} as ClusterView, server.all(services), { pem: '', hosts: [] })(new Map())
    .publish(new AbortController().signal);
  expect(server.all(services).map(({ metadata }) => metadata.name)).toEqual(['ingress']);
});

test("a Gateway's Service loses an address that the Gateway no longer requests", async () => {
  const deps = { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const ensure = (addresses: readonly object[]): Promise<readonly Service[]> => {
    const gateway = { metadata: { namespace: 'shop', name: 'edge' }, spec: { addresses } };
    const listeners = [{ usable: true, listener: { port: 80 } }];
    const existing = server.all(services);
    const options = { namespace: 'kube-system', selector: {}, firstPort: 10_000 };
    const planned = planServices([{ gateway, listeners }] as never, existing, options);
    return ensureServices(client, planned, existing, new AbortController().signal);
  };
  expect((await ensure([{ value: '192.0.2.1' }]))[0]?.spec.loadBalancerIP).toBe('192.0.2.1');
  expect((await ensure([]))[0]?.spec).not.toHaveProperty('loadBalancerIP');
  transport.takeCalls();
  await ensure([]);
  expect(transport.takeCalls()).toEqual({});
});
