import { BatchV1Api, CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import type { ControlPlaneOptions } from '../../../pkg/embedded/control-plane.ts';
import { ControlPlaneServer } from './control-plane-server.ts';
import { apiOf } from './test-api.ts';

const started: ControlPlaneServer[] = [];
afterEach(async () => {
  await Promise.all(started.splice(0).map((plane) => plane.stop()));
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
  const plane = await ControlPlaneServer.start(options, { nodes });
  started.push(plane);
  const { kubeconfig } = plane.controlPlane;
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

async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise(setImmediate);
}

test('states are kept, restored and forgotten; a fork goes its own way; a reset brings the first state back', async () => {
  const { call, core } = await start(alone);
  await createMap(core, 'a');
  expect(await call('POST', '/snapshots')).toEqual({ name: '1' });
  await createMap(core, 'b');
  const fork = (await call('POST', '/forks')) as { readonly name: string; readonly kubeconfig: string };
  await createMap(core, 'c');
  expect(await mapsIn(configOf(fork.kubeconfig).makeApiClient(CoreV1Api))).toEqual(['a', 'b']);
  // A fork has the same API.
  expect((await apiOf(fork.kubeconfig)('POST', '/reset')).status).toBe(200);
  expect(await call('DELETE', `/forks/${fork.name}`)).toEqual({});
  expect(await call('DELETE', `/forks/${fork.name}`)).toBe(`404 there is no fork "${fork.name}"`);
  expect(await call('POST', '/snapshots/1/restore')).toEqual({});
  expect(await mapsIn(core)).toEqual(['a']);
  expect(await call('DELETE', '/snapshots/1')).toEqual({});
  expect(await call('POST', '/snapshots/1/restore')).toBe('404 there is no snapshot "1"');
  expect(await call('POST', '/reset')).toEqual({});
  expect(await mapsIn(core)).toEqual([]);
});

test('two resets at once end with one set of controllers', async () => {
  const { call, core } = await start({}, 1);
  expect(await Promise.all([call('POST', '/reset'), call('POST', '/reset')])).toEqual([{}, {}]);
  await until(async () => (await core.listNamespacedServiceAccount({ namespace: 'default' })).items.length === 1);
});

test('nodes come and go, with their pods', async () => {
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

test('time moves on request only, further than any request may take', async () => {
  const clock = new VirtualClock(Date.parse('2001-01-01T00:30:00Z'));
  const { call, kubeconfig } = await start({ clock }, 1);
  const batch = configOf(kubeconfig).makeApiClient(BatchV1Api);
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
  const spec = { schedule: '0 * * * *', jobTemplate: { spec: { template } } };
  await batch.createNamespacedCronJob({ namespace: 'default', body: { metadata: { name: 'often' }, spec } });
  expect(await call('POST', '/advance', { duration: '2h' })).toEqual({ now: '2001-01-01T02:30:00.000Z' });
  expect((await batch.listNamespacedJob({ namespace: 'default' })).items).toHaveLength(2);
  expect(await call('POST', '/advance', { duration: 'soon' })).toBe('400 duration is not one such as 1h30m');
  const { call: other } = await start(alone);
  expect(await other('POST', '/advance', { duration: '2h' })).toBe('400 start the control plane with --virtual-time');
});

test('/advance ends when its client disconnects, so that /reset is answered', async () => {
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

test('faults: refused writes, held and dropped watches, a crash', async () => {
  const { call, core } = await start({}, 1);
  const refused = { operation: 'CREATE', resource: 'configmaps', name: 'a', status: 503 };
  expect(await call('POST', '/faults/refused-writes', refused)).toEqual({});
  await expect(createMap(core, 'a')).rejects.toMatchObject({ code: 503 });
  await createMap(core, 'a');
  expect(await call('PUT', '/faults/held-watches/pods')).toEqual({});
  expect(await call('DELETE', '/faults/held-watches/pods')).toEqual({});
  expect(await call('DELETE', '/faults/held-watches/pods')).toBe('404 there is no held watches of "pods"');
  expect(await call('POST', '/faults/dropped-watches')).toEqual({});
  expect(await call('POST', '/faults/crashed-controllers')).toEqual({});
  await core.createNamespace({ body: { metadata: { name: 'mine' } } });
  await until(async () => (await core.listNamespacedServiceAccount({ namespace: 'mine' })).items.length === 1);
});

test('what is wrong with a request is said; who may not, may not', async () => {
  const { call, core, kubeconfig } = await start(alone);
  expect(await call('POST', '/faults/refused-writes', { status: 200 })).toBe(
    '400 status is none of 409, 429, 500, 503',
  );
  expect(await call('POST', '/faults/refused-writes', { verb: 'x' })).toMatch(/^400 verb is unknown here; known are: /);
  expect(await call('POST', '/advance')).toBe('400 duration is missing');
  expect(await call('GET', '/reset')).toMatch(/^405 /);
  expect((await apiOf(kubeconfig)('GET', '/nothing')).status).toBe(404);
  // A token of a ServiceAccount is no administrator's.
  await core.createNamespacedServiceAccount({ namespace: 'default', body: { metadata: { name: 'bot' } } });
  const { status } = await core.createNamespacedServiceAccountToken({
    namespace: 'default',
    name: 'bot',
    body: { spec: { audiences: [] } },
  });
  expect((await apiOf(kubeconfig, status?.token)('POST', '/reset')).status).toBe(403);
});

test('the document has an entry for each call, each with a name of its own', async () => {
  const { call } = await start(alone);
  const document = (await call('GET', '/openapi.json')) as { readonly paths: Readonly<Record<string, object>> };
  expect(Object.keys(document.paths)).toContain('/coxswain/v1/snapshots/{name}/restore');
  const operations = Object.values(document.paths).flatMap((path) => Object.values(path) as { operationId: string }[]);
  expect(new Set(operations.map(({ operationId }) => operationId)).size).toBe(operations.length);
});
