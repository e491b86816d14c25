import { gatewayClasses } from '../../addons/ingress/gateway/types.ts';
import { unusedAddOn } from '../../addons/ingress/testing/activator-trial.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Resource } from '../../client/resource.ts';
import { customResourceDefinitions, daemonSets, deployments, nodes } from '../../client/resources.ts';
import { MemoryCluster } from '../../client/testing/idempotence/memory-cluster.ts';
import { create } from '../../client/testing/idempotence/steps.ts';
import { kindRow } from '../../client/testing/kind-row.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { finishSetup } from './finish-setup.ts';

const metadata = { namespace: 'kube-system' };
const addNode = (status: string) => create(nodes, 'node', { status: { conditions: [{ type: 'Ready', status }] } });
const addDns = create(deployments, 'coredns', { metadata, spec: { replicas: 2 }, status: { readyReplicas: 1 } });
const addProxy = create(daemonSets, 'kube-proxy', { metadata, status: { desiredNumberScheduled: 1, numberReady: 0 } });

let cluster: MemoryCluster;
let isFinished: boolean;

beforeEach(() => {
  cluster = new MemoryCluster([kindRow(gatewayClasses as Resource)]);
  isFinished = false;
});

async function finish() {
  const { clock, server } = cluster;
  const client = new MemoryTransport(server).client({ clock, random: new SeededRandom(1), logger: silentLogger });
  await finishSetup(client, { clock, signal: new AbortController().signal });
  isFinished = true;
}

test('the Gateway API is installed, and its class is accepted', async () => {
  unusedAddOn()(cluster);
  await finish();
  expect(cluster.server.all(customResourceDefinitions)).toHaveLength(10);
  expect(cluster.server.get(gatewayClasses, 'coxswain')?.status?.conditions).toMatchObject([{ status: 'True' }]);
});

test('a controller that the user has scaled to zero gets no Gateway API', async () => {
  unusedAddOn({})(cluster);
  await finish();
  expect(cluster.server.all(customResourceDefinitions)).toEqual([]);
});

test.each([
  ['CoreDNS', addDns],
  ['kube-proxy', addProxy],
])("%s is awaited during the cluster's first minute", async (_, addAddOn) => {
  addNode('True')(cluster);
  addAddOn(cluster);
  void finish();
  await advanceSeconds(cluster.clock, 50);
  expect(isFinished).toBe(false);
  await advanceSeconds(cluster.clock, 15);
  expect(isFinished).toBe(true);
});

test('nothing is awaited in a cluster without a pod network', async () => {
  addNode('False')(cluster);
  addDns(cluster);
  void finish();
  await advanceSeconds(cluster.clock, 1);
  expect(isFinished).toBe(true);
});
