import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { until } from '../../base/testing/until.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { events, namespaces, pods, replicaSets } from '../../client/resources.ts';
import { type ControlPlane, startControlPlane } from './control-plane.ts';

let controlPlane: ControlPlane;
let client: ApiClient;

beforeAll(async () => {
  const disabledResources = new Set(['batch/v1/jobs', 'batch/v1/cronjobs', 'events.k8s.io/v1/events']);
  controlPlane = await startControlPlane({ nodes: 1 }, { apiserver: (config) => ({ ...config, disabledResources }) });
  const config = parseKubeconfig(controlPlane.kubeconfig, { file: 'kubeconfig' });
  client = connectClient(config, { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger });
});
afterAll(() => controlPlane.stop());

test('without batch and events.k8s.io, pods are scheduled with events, and garbage and namespaces are deleted', async () => {
  const namespace = 'shop';
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app' }] } };
  await expect(client.raw('GET', '/apis/batch/v1')).rejects.toMatchObject({ code: 'notFound' });
  await client.raw('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  await client.raw('POST', `/apis/apps/v1/namespaces/${namespace}/replicasets`, {
    metadata: { name: 'web' },
    spec: { selector: { matchLabels: labels }, template },
  });
  const scheduled = { namespace, fieldSelector: 'reason=Scheduled' };
  await until('the event exists', async () => (await client.list(events, scheduled)).items.length > 0);
  await client.delete(replicaSets, { namespace, name: 'web' });
  await until('the pod is gone', async () => (await client.list(pods, { namespace })).items.length === 0);
  const key = { name: namespace };
  await client.delete(namespaces, key);
  await until('the namespace is gone', async () => (await readOrUndefined(client.get(namespaces, key))) === undefined);
});
