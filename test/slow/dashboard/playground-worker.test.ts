import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import vm from 'node:vm';
import { stop } from 'esbuild';
import { ApiClient } from '../../../pkg/client/api-client.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { deployments, pods } from '../../../pkg/client/resources.ts';
import {
  kubectlIn as kubectl,
  startTestWorker,
} from '../../../pkg/tools/dashboard/source/playground/testing/test-worker.ts';
import type { WorkerClient } from '../../../pkg/tools/dashboard/source/playground/worker-client.ts';
import { readIdentity } from '../../../pkg/tools/dashboard/source/identity.ts';
import { WorkerTransport } from '../../../pkg/tools/dashboard/source/playground/worker-transport.ts';
import { watchBySocket } from '../../../pkg/tools/dashboard/source/watch-socket.ts';
import { bundleWorker } from '../../../pkg/tools/playground/browser/bundle-worker.ts';
import { bundleForBrowser } from '../../../pkg/tools/playground/browser/bundle.ts';
import { memoryDatabases } from '../../../pkg/tools/playground/browser/testing/memory-databases.ts';
import type { WorkerContext } from '../../../pkg/tools/playground/browser/testing/worker-context.ts';

const namespace = 'default';
const hourMs = 3_600_000;
const entry = (name: string): string => path.join(__dirname, '../../../pkg/tools/playground/browser', name);
let script = '';
const workers: WorkerContext[] = [];

// Node.js warns about many event listeners; browsers do not.
beforeAll(async () => {
  setMaxListeners(0);
  script = await bundleForBrowser(entry('worker.ts'));
}, 60_000);
afterAll(async () => {
  setMaxListeners(10);
  for (const { close } of workers) close();
  await stop();
});

function startWorker(hash = '', more: object = {}, text = script): WorkerClient {
  const worker = startTestWorker(text, more, hash);
  workers.push(worker);
  return worker.client;
}

const clientOf = (worker: WorkerClient): ApiClient =>
  new ApiClient(
    { server: 'https://tab' },
    new WorkerTransport(worker),
    { token: () => undefined },
    { clock: new SystemClock() },
  );

async function createWeb(client: ApiClient, replicas: number): Promise<void> {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await client.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace },
    spec,
  });
  for await (const { object } of client.watch(deployments, { namespace }))
    if (object.status?.availableReplicas === replicas) return;
}

test('queues requests during startup, advances the clock, and shares the cluster in a link', async () => {
  const worker = startWorker();
  const client = clientOf(worker);
  await createWeb(client, 3);

  const before = Date.now() + worker.aheadMs;
  await worker.call('advance', { ms: hourMs });
  expect(Date.now() + worker.aheadMs - before).toBeGreaterThanOrEqual(hourMs - 1);

  const link = await worker.call('link', undefined);
  expect(link).toMatch(/^1\.[\w-]+$/);
  // Links must stay short enough for chat and mail applications.
  expect(link.length).toBeLessThan(5000);
  const other = startWorker(`#${link}`);
  const [here, there] = await Promise.all([client, clientOf(other)].map((one) => one.list(pods, { namespace })));
  const uids = here?.items.map(({ metadata }) => metadata.uid);
  expect(uids).toHaveLength(3);
  expect(there?.items.map(({ metadata }) => metadata.uid)).toEqual(uids);
  expect(other.aheadMs).toBeGreaterThan(hourMs / 2);

  await worker.call('reset', undefined);
  expect((await client.list(pods, { namespace })).items).toEqual([]);
  // The shared cluster is independent.
  expect((await clientOf(other).list(pods, { namespace })).items).toHaveLength(3);
}, 120_000);

test('streams watch events until the client closes the socket', async () => {
  const worker = startWorker();
  const transport = new WorkerTransport(worker);
  const stop = new AbortController();
  const events: string[] = [];
  const watching = watchBySocket(
    transport,
    '/api/v1/nodes?watch=1',
    ({ type, object }) => {
      events.push(`${type} ${object.metadata.name}`);
      if (events.length === 3) stop.abort();
    },
    stop.signal,
  );
  await watching;
  expect(events.sort()).toEqual(['ADDED node-1', 'ADDED node-2', 'ADDED node-3']);
}, 120_000);

test('supports logs, exec and interactive shells', async () => {
  const worker = startWorker();
  await createWeb(clientOf(worker), 1);
  expect(await kubectl(worker, 'logs deploy/web')).toContain('ready for connections');
  expect(await kubectl(worker, 'exec deploy/web -- cat /etc/hostname')).toMatch(/^web-[\w-]+\n$/);
  const session = await kubectl(worker, 'exec -it deploy/web -- sh', ['echo $((6 * 7))\r', 'exit 3\r']);
  expect(session.replaceAll('\r', '')).toBe(
    '/ # echo $((6 * 7))\n42\n/ # exit 3\ncommand terminated with exit code 3\n',
  );
  expect(await kubectl(worker, 'exec deploy/web -- nonsense')).toContain('executable file not found in $PATH');
  expect(await kubectl(worker, 'get --raw /api/v1/namespaces/default/services/none/proxy/')).toContain('not found');
}, 120_000);

/** A link from a version with fake nodes. It holds a Deployment, a Service, a Job and a ConfigMap. */
const olderState = readFileSync(
  path.join(__dirname, '../../../pkg/tools/dashboard/source/playground/testdata/link-with-fake-nodes.txt'),
  'utf8',
).trim();

test('opens a link from a version with fake nodes, and starts its containers', async () => {
  const worker = startWorker(`#${olderState}`);
  const client = clientOf(worker);
  const { items } = await client.list(pods, { namespace });
  expect(items.map(({ status }) => status?.phase).sort()).toEqual(['Running', 'Running', 'Running', 'Succeeded']);
  const uids = new Set(items.map(({ metadata }) => metadata.uid));
  expect(await kubectl(worker, 'exec deploy/web -- curl -s http://web')).toContain('Welcome to nginx!');
  expect(await kubectl(worker, 'get nodes --no-headers')).toMatch(/(node-\d +Ready +<none> +\S+ +v1[^]*){3}/);
  await worker.call('advance', { ms: hourMs });
  const later = await client.list(pods, { namespace });
  expect(later.items.map(({ metadata }) => uids.has(metadata.uid))).toEqual([true, true, true, true]);
  expect(later.items.flatMap(({ status }) => status?.containerStatuses?.map((one) => one.restartCount))).toEqual([
    0, 0, 0, 0,
  ]);
}, 120_000);

test('rejects all calls if the link is invalid', async () => {
  await expect(startWorker('#2.abc').call('ready', undefined)).rejects.toThrow('by a later version');
  await expect(startWorker('#1.abc').call('ready', undefined)).rejects.toThrow('in this link cannot be read');
}, 120_000);

const shop = '/api/v1/namespaces/shop';

test('restores the cluster from IndexedDB', async () => {
  const reuse = new Map<string, unknown>();
  const start = (): ApiClient => clientOf(startWorker('', { indexedDB: memoryDatabases(reuse) }));
  await start().raw('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  await until(() => JSON.stringify(reuse.get('cluster') ?? '').includes('"shop"'));
  expect(await start().raw('GET', shop)).toMatchObject({ status: { phase: 'Active' } });
}, 120_000);

test('backs up a saved state that it cannot read', async () => {
  const broken = { nowMs: 0, resources: [{ resource: { prefix: '/registry/pods', namespaced: true }, objects: [{}] }] };
  const reuse = new Map<string, unknown>([['cluster', broken]]);
  const client = clientOf(startWorker('', { indexedDB: memoryDatabases(reuse) }));
  await expect(client.raw('GET', shop)).rejects.toMatchObject({ code: 'notFound' });
  expect(reuse.get('unread')).toEqual(broken);
}, 120_000);

test('loads the deferred modules, the YAML parser and the regular expression engine on first use', async () => {
  const parts = new Map<string, string>();
  const startup = await bundleWorker((name, text) => {
    parts.set(name, text);
    return name;
  });
  const loaded: string[] = [];
  const importScripts = (name: string): void => {
    loaded.push(name);
    vm.runInContext(parts.get(name) ?? '', workers.at(-1)?.context as vm.Context);
  };
  const worker = startWorker('', { importScripts }, parts.get(startup));
  await worker.call('ready', undefined);
  // The dashboard asks for its user and watches request traces when it opens.
  await readIdentity(new WorkerTransport(worker));
  const signal = new AbortController().signal;
  await new WorkerTransport(worker).send({ method: 'GET', path: '/debug/steps?since=0&watch=1', headers: {}, signal });
  await createWeb(clientOf(worker), 1);
  // If this fails, run "make generate": startup now needs a module that deferred-modules.ts lists.
  expect(loaded).toEqual([]);
  const send = async (type: string, at: string, body: string): Promise<number> => {
    const headers = { 'content-type': `application/${type}` };
    const request = { method: 'POST', path: at, headers, body, signal };
    return (await new WorkerTransport(worker).send(request)).status;
  };
  expect(await send('yaml', '/api/v1/namespaces', 'metadata:\n  name: shop\n')).toBe(201);
  expect(loaded).toEqual(['deferred', 'yaml']);
  const name = {
    type: 'string',
    pattern: '^[a-z]+$',
    maxLength: 9,
    'x-kubernetes-validations': [{ rule: 'self.size() < 5' }],
  };
  const definition = {
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', properties: { name } } },
        },
      ],
    },
  };
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  expect(await send('json', definitions, JSON.stringify(definition))).toBe(201);
  expect(loaded).toEqual(['deferred', 'yaml', 'patterns']);
  const widgets = '/apis/example.com/v1/widgets';
  const widget = (text: string): string =>
    JSON.stringify({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { generateName: 'w' }, name: text });
  while ((await send('json', widgets, widget('knob'))) === 404) await new Promise(setImmediate);
  // The CEL rule, the pattern and the YAML parser report errors across the boundary between the scripts.
  expect(await send('json', widgets, widget('knob'))).toBe(201);
  expect(await send('json', widgets, widget('handle'))).toBe(422);
  expect(await send('json', widgets, widget('K'))).toBe(422);
  expect(await send('yaml', widgets, 'a: [')).toBe(400);
}, 120_000);
