import { BatchV1Api, CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { VirtualClock } from '../../../base/clock.ts';
import { until } from '../../../base/testing/until.ts';
import type { ControlPlaneOptions } from '../control-plane.ts';
import { ControlPlaneServer } from './control-plane-server.ts';
import { apiOf } from './test-api.ts';

const started: ControlPlaneServer[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((server) => server.stop()));
});

const configOf = (kubeconfig: string): KubeConfig => {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  return config;
};

interface Started {
  readonly call: (method: string, path: string, body?: object) => Promise<unknown>;
  readonly core: CoreV1Api;
  readonly kubeconfig: string;
}

async function start(options: ControlPlaneOptions, nodes = 0): Promise<Started> {
  const server = await ControlPlaneServer.start(options, { nodes });
  started.push(server);
  const { kubeconfig } = server.controlPlane;
  const api = apiOf(kubeconfig);
  return {
    call: async (...args) => {
      const { status, body } = await api(...args);
      const answer = JSON.parse(body.toString()) as { readonly message?: string };
      return status < 300 ? answer : `${status} ${answer.message ?? ''}`;
    },
    core: configOf(kubeconfig).makeApiClient(CoreV1Api),
    kubeconfig,
  };
}

const alone = { controllers: [], scheduler: false };
const createMap = (core: CoreV1Api, name: string): Promise<unknown> =>
  core.createNamespacedConfigMap({ namespace: 'default', body: { metadata: { name } } });
const mapsIn = async (core: CoreV1Api): Promise<readonly (string | undefined)[]> =>
  (await core.listNamespacedConfigMap({ namespace: 'default' })).items.map(({ metadata }) => metadata?.name);

test('snapshots can be restored and deleted, forks are independent, and reset restores the initial state', async () => {
  const { call, core } = await start(alone);
  await createMap(core, 'a');
  expect(await call('POST', '/snapshots')).toEqual({ name: '1' });
  await createMap(core, 'b');
  const fork = (await call('POST', '/forks')) as { readonly name: string; readonly kubeconfig: string };
  await createMap(core, 'c');
  expect(await mapsIn(configOf(fork.kubeconfig).makeApiClient(CoreV1Api))).toEqual(['a', 'b']);
  // A fork serves the control API too.
  expect((await apiOf(fork.kubeconfig)('POST', '/reset')).status).toBe(200);
  expect(await call('DELETE', `/forks/${fork.name}`)).toEqual({});
  expect(await call('DELETE', `/forks/${fork.name}`)).toBe(`404 fork "${fork.name}" not found`);
  expect(await call('POST', '/snapshots/1/restore')).toEqual({});
  expect(await mapsIn(core)).toEqual(['a']);
  expect(await call('DELETE', '/snapshots/1')).toEqual({});
  expect(await call('POST', '/snapshots/1/restore')).toBe('404 snapshot "1" not found');
  expect(await call('POST', '/reset')).toEqual({});
  expect(await mapsIn(core)).toEqual([]);
});

test('two concurrent resets leave one set of controllers', async () => {
  const { call, core } = await start({}, 1);
  expect(await Promise.all([call('POST', '/reset'), call('POST', '/reset')])).toEqual([{}, {}]);
  await until(async () => (await core.listNamespacedServiceAccount({ namespace: 'default' })).items.length === 1);
});

test('nodes can be added, and removed together with their pods', async () => {
  const { call, core } = await start({}, 1);
  expect(await call('POST', '/nodes')).toEqual({ name: 'node-2' });
  expect(await call('POST', '/nodes', { name: 'gpu' })).toEqual({ name: 'gpu' });
  expect(await call('POST', '/nodes', { name: 'gpu' })).toBe('409 nodes "gpu" already exists');
  const spec = { nodeName: 'gpu', containers: [{ name: 'c', image: 'nginx' }] };
  await core.createNamespacedPod({ namespace: 'default', body: { metadata: { name: 'p' }, spec } });
  const pods = async () => (await core.listNamespacedPod({ namespace: 'default' })).items;
  await until(async () => (await pods())[0]?.status?.phase === 'Running');
  expect(await call('DELETE', '/nodes/gpu')).toEqual({});
  expect(await pods()).toEqual([]);
  expect(await call('DELETE', '/nodes/gpu')).toBe('404 nodes "gpu" not found');
});

test('/advance moves virtual time beyond the request timeout', async () => {
  const clock = new VirtualClock(Date.parse('2001-01-01T00:30:00Z'));
  const { call, kubeconfig } = await start({ clock }, 1);
  const batch = configOf(kubeconfig).makeApiClient(BatchV1Api);
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
  const spec = { schedule: '0 * * * *', jobTemplate: { spec: { template } } };
  await batch.createNamespacedCronJob({ namespace: 'default', body: { metadata: { name: 'often' }, spec } });
  expect(await call('POST', '/advance', { duration: '2h' })).toEqual({ now: '2001-01-01T02:30:00.000Z' });
  expect((await batch.listNamespacedJob({ namespace: 'default' })).items).toHaveLength(2);
  expect(await call('POST', '/advance', { duration: 'soon' })).toBe(
    '400 duration must be a non-negative duration such as 1h30m',
  );
  const { call: other } = await start(alone);
  expect(await other('POST', '/advance', { duration: '2h' })).toBe(
    '400 /advance requires a control plane started with --virtual-time',
  );
});

test('/advance stops when its client disconnects, so that /reset is not blocked', async () => {
  const { call, kubeconfig } = await start({ clock: new VirtualClock(0) }, 1);
  const batch = configOf(kubeconfig).makeApiClient(BatchV1Api);
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
  const spec = { schedule: '* * * * *', jobTemplate: { spec: { template } } };
  await batch.createNamespacedCronJob({ namespace: 'default', body: { metadata: { name: 'often' }, spec } });
  const client = new AbortController();
  const advancing = apiOf(kubeconfig)('POST', '/advance', { duration: '87600h' }, client.signal);
  while ((await batch.listNamespacedJob({ namespace: 'default' })).items.length === 0);
  client.abort();
  await expect(advancing).rejects.toThrow('aborted');
  expect(await call('POST', '/reset')).toEqual({});
});

test('faults: failed writes, held and dropped watches, and a controller crash', async () => {
  const { call, core } = await start({}, 1);
  const refused = { operation: 'CREATE', resource: 'configmaps', name: 'a', status: 503 };
  expect(await call('POST', '/faults/refused-writes', refused)).toEqual({});
  await expect(createMap(core, 'a')).rejects.toMatchObject({ code: 503 });
  await createMap(core, 'a');
  expect(await call('PUT', '/faults/held-watches/pods')).toEqual({});
  expect(await call('DELETE', '/faults/held-watches/pods')).toEqual({});
  expect(await call('DELETE', '/faults/held-watches/pods')).toBe('404 held watch of "pods" not found');
  expect(await call('POST', '/faults/dropped-watches')).toEqual({});
  expect(await call('POST', '/faults/crashed-controllers')).toEqual({});
  await core.createNamespace({ body: { metadata: { name: 'mine' } } });
  await until(async () => (await core.listNamespacedServiceAccount({ namespace: 'mine' })).items.length === 1);
});

test('faults for one user: a lost response, the request log, and stale reads', async () => {
  const { call, core } = await start(alone);
  const user = 'kubernetes-admin';
  const revision = Number((await core.listNamespacedConfigMap({ namespace: 'default' })).metadata?.resourceVersion);
  await call('PUT', `/request-logs/${user}`);
  await call('POST', '/faults/failed-writes', { user, resource: 'configmaps', afterCommit: true });
  await expect(createMap(core, 'a')).rejects.toMatchObject({ code: 504 });
  expect(await call('GET', `/request-logs/${user}`)).toMatchObject({
    items: [{}, { verb: 'create', path: '/api/v1/namespaces/default/configmaps', error: { status: 504 } }],
  });
  const cached = async (): Promise<number> =>
    (await core.listNamespacedConfigMap({ namespace: 'default', resourceVersion: '0' })).items.length;
  await call('PUT', `/faults/stale-reads/${user}`, { revision });
  expect([await cached(), await mapsIn(core)]).toEqual([0, ['a']]);
  await call('POST', '/faults/failed-writes');
  expect(await call('DELETE', '/faults')).toEqual({});
  await createMap(core, 'b');
  expect(await cached()).toBe(2);
  expect(await call('POST', '/faults/expired-watches', { user })).toEqual({});
  expect(await call('POST', '/exec/rules', { command: 'ls', stdout: 'a' })).toEqual({});
  expect(await call('GET', '/exec/calls')).toEqual({ items: [] });
});

test('with simulated containers, pods have logs', async () => {
  const { core } = await start({ containers: 'simulated' }, 1);
  const key = { namespace: 'default', name: 'p' };
  const spec = { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox', command: ['echo', 'hello'] }] };
  await core.createNamespacedPod({ namespace: 'default', body: { metadata: key, spec } });
  await until(async () => (await core.readNamespacedPod(key)).status?.phase === 'Succeeded');
  expect(await core.readNamespacedPodLog(key)).toBe('hello\n');
});

test('rejects invalid requests with a reason, and unauthorized users with 403', async () => {
  const { call, core, kubeconfig } = await start(alone);
  expect(await call('POST', '/faults/refused-writes', { status: 200 })).toBe(
    '400 status must be one of 409, 429, 500, 503, 504',
  );
  expect(await call('POST', '/faults/refused-writes', { verb: 'x' })).toMatch(
    /^400 unknown field "verb"; valid fields: /,
  );
  expect(await call('POST', '/advance')).toBe('400 duration is required');
  expect(await call('GET', '/reset')).toMatch(/^405 /);
  expect((await apiOf(kubeconfig)('GET', '/nothing')).status).toBe(404);
  // A ServiceAccount has no admin permissions.
  await core.createNamespacedServiceAccount({ namespace: 'default', body: { metadata: { name: 'bot' } } });
  const { status } = await core.createNamespacedServiceAccountToken({
    namespace: 'default',
    name: 'bot',
    body: { spec: { audiences: [] } },
  });
  expect((await apiOf(kubeconfig, status?.token)('POST', '/reset')).status).toBe(403);
});

test('the OpenAPI document gives each route a unique operation ID', async () => {
  const { call } = await start(alone);
  const document = (await call('GET', '/openapi.json')) as { readonly paths: Readonly<Record<string, object>> };
  expect(Object.keys(document.paths)).toContain('/coxswain/v1/snapshots/{name}/restore');
  const operations = Object.values(document.paths).flatMap((path) => Object.values(path) as { operationId: string }[]);
  expect(new Set(operations.map(({ operationId }) => operationId)).size).toBe(operations.length);
});
