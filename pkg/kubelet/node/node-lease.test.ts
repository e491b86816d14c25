import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { leases } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { NodeLease } from './node-lease.ts';

test('renews the lease of a registered node four times in its duration, also after another writer', async () => {
  const deps = new VirtualDependencies();
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const key = 'kube-node-lease/w1';
  let uid = '';
  runDuringTest(new NodeLease(transport.client(deps), { name: 'w1', uid: () => uid }, 40, deps));
  await advanceSeconds(deps.clock, 1);
  uid = 'registered';
  await advanceSeconds(deps.clock, 45);
  expect(transport.takeCalls()).toEqual({ 'get leases': 1, 'create leases': 1, 'update leases': 4 });
  expect(server.get(leases, key)?.metadata.ownerReferences).toMatchObject([{ uid }]);
  server.change(leases, key, (lease) => ({ ...lease, spec: { holderIdentity: 'other' } }));
  await advanceSeconds(deps.clock, 10);
  expect(server.get(leases, key)?.spec).toMatchObject({ holderIdentity: 'w1', leaseDurationSeconds: 40 });
});
