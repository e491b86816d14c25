import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { until } from '../../../base/testing/until.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { parseKubeconfig } from '../../../client/kubeconfig.ts';
import { nodes, pods, serviceAccounts } from '../../../client/resources.ts';
import { startControlPlane, type ControlPlane } from '../control-plane.ts';

let controlPlane: ControlPlane;
let client: ApiClient;
const namespace = 'default';
const node = { name: 'node-1' };
const polling = { retriesErrors: true };

beforeAll(async () => {
  controlPlane = await startControlPlane({ nodes: 1 });
  const deps = { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger };
  client = connectClient(parseKubeconfig(controlPlane.kubeconfig, { file: 'embedded' }), deps);
  await until('the account', () => client.get(serviceAccounts, { namespace, name: 'default' }), polling);
  await until('the node', () => client.get(nodes, node), polling);
});
afterAll(async () => {
  client.close();
  await controlPlane.stop();
});

async function expectStatus(name: string, status: object): Promise<void> {
  const matches = async (): Promise<boolean> => {
    expect((await client.get(pods, { namespace, name })).status).toMatchObject(status);
    return true;
  };
  await until(`the status of ${name}`, matches, polling);
}

async function run(name: string, container: object, spec: object = {}): Promise<void> {
  const containers = [{ name: 'app', image: 'app:1', ...container }];
  await client.raw('POST', '/api/v1/namespaces/default/pods', { metadata: { name }, spec: { containers, ...spec } });
  await expectStatus(name, { phase: 'Running' });
}

const patchPod = (name: string, body: object, subresource?: string): Promise<unknown> =>
  client.patch(pods, { namespace, name }, { type: 'strategic', body, ...(subresource && { subresource }) });

test('allocatable resources follow the capacity, and keep what a test has set', async () => {
  const patch = (status: object) =>
    client.patch(nodes, node, { type: 'merge', subresource: 'status', body: { status } });
  const allocatable = async (name: string) => (await client.get(nodes, node)).status.allocatable?.[name];
  await patch({ allocatable: { cpu: '8' } });
  for (const amount of ['4', '2', undefined]) {
    await patch({ capacity: { 'example.com/gpu': amount ?? null } });
    await until(async () => (await allocatable('example.com/gpu')) === amount);
  }
  expect(await allocatable('cpu')).toBe('8');
});

test("a pod that needs a declared feature is scheduled, and gets its node's address", async () => {
  const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [1] } }];
  await run('host', { restartPolicy: 'Never', restartPolicyRules }, { hostNetwork: true });
  await expectStatus('host', { hostIP: '198.18.0.0', podIP: '198.18.0.0' });
});

test('the status follows a resize, a new image and an ephemeral container', async () => {
  await run('web', { resources: { requests: { cpu: '1' } } });
  const resources = { requests: { cpu: '2' } };
  await patchPod('web', { spec: { containers: [{ name: 'app', resources }] } }, 'resize');
  await expectStatus('web', { containerStatuses: [{ resources, restartCount: 0 }] });
  await patchPod('web', { spec: { containers: [{ name: 'app', image: 'app:2' }] } });
  await patchPod('web', { spec: { ephemeralContainers: [{ name: 'debug', image: 'sh' }] } }, 'ephemeralcontainers');
  await expectStatus('web', {
    observedGeneration: 4,
    containerStatuses: [{ image: 'app:2', restartCount: 1 }],
    ephemeralContainerStatuses: [{ state: { running: {} } }],
  });
});

test('a pod is Ready only while its readiness gates hold', async () => {
  const ready = (status: string): object => ({
    conditions: expect.arrayContaining([expect.objectContaining({ type: 'Ready', status })]),
  });
  await run('gated', {}, { readinessGates: [{ conditionType: 'example.com/up' }] });
  await expectStatus('gated', ready('False'));
  for (const status of ['True', 'False']) {
    await patchPod('gated', { status: { conditions: [{ type: 'example.com/up', status }] } }, 'status');
    await expectStatus('gated', ready(status));
  }
});
