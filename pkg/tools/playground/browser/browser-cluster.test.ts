import { setMaxListeners } from 'node:events';
import { SystemClock } from '../../../base/clock.ts';
import { until } from '../../../base/testing/until.ts';
import { ApiClient } from '../../../client/api-client.ts';
import type { ClientError } from '../../../client/client-error.ts';
import { customResourceDefinitions, namespaces } from '../../../client/resources.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { BrowserState } from './saved-state.ts';
import { startBrowserCluster, type BrowserCluster } from './browser-cluster.ts';

let cluster: BrowserCluster | undefined;
const hourMs = 3_600_000;

beforeAll(() => setMaxListeners(0));
afterAll(() => setMaxListeners(10));
afterEach(() => cluster?.stop());

const clientOf = ({ transport }: BrowserCluster): ApiClient =>
  new ApiClient({ server: 'https://tab' }, transport, { token: () => undefined }, { clock: new SystemClock() });

const services = '/api/v1/namespaces/default/services';
const widgets = '/apis/example.com/v1/namespaces/default/widgets';

/** Creates a custom resource. Its storage descriptor holds functions, which IndexedDB cannot store. */
async function createWidget(client: ApiClient): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object', properties: { size: { type: 'integer' } } } };
  await client.create(customResourceDefinitions, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w' }, size: 3 };
  for (;;)
    try {
      await client.raw('POST', widgets, widget);
      return;
    } catch (err) {
      if ((err as ClientError).code !== 'notFound') throw err;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
}

test('restores all objects and the clock from the last saved state', async () => {
  const saved: BrowserState[] = [];
  // Like IndexedDB, structuredClone rejects functions.
  const save = (state: BrowserState): Promise<void> => Promise.resolve(void saved.push(structuredClone(state)));
  cluster = await startBrowserCluster({ save });
  await createWidget(clientOf(cluster));
  const service = { metadata: { name: 'web' }, spec: { type: 'NodePort', ports: [{ port: 80 }] } };
  const { spec } = await clientOf(cluster).raw<Service>('POST', services, service);
  await cluster.advance(hourMs);
  const isThere = ({ nowMs, resources }: BrowserState): boolean =>
    nowMs > Date.now() + hourMs / 2 && resources.some(({ resource }) => resource.kind === 'Widget');
  await until(() => saved.some(isThere));
  await cluster.stop();

  cluster = await startBrowserCluster({ from: saved.at(-1) });
  let aheadMs = 0;
  cluster.watchClockOffset((ms) => (aheadMs = ms));
  expect(aheadMs).toBeGreaterThan(hourMs / 2);
  expect(await clientOf(cluster).raw('GET', `${widgets}/w`)).toMatchObject({ size: 3 });
  // Node port allocations are restored too.
  const taken = { metadata: { name: 'other' }, spec: { type: 'NodePort', ports: spec?.ports } };
  await expect(clientOf(cluster).raw('POST', services, taken)).rejects.toThrow('provided port is already allocated');
}, 60_000);

test('stops saving after the first failure', async () => {
  let requested = 0;
  cluster = await startBrowserCluster({
    save: () => {
      requested++;
      return Promise.reject(new Error('the disk is full'));
    },
  });
  await until(() => requested > 0);
  await clientOf(cluster).create(namespaces, {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'shop' },
    spec: {},
  });
  await new Promise((resolve) => setTimeout(resolve, 700));
  expect(requested).toBe(1);
}, 60_000);
