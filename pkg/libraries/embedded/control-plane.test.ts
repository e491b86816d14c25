import { AppsV1Api, BatchV1Api, CoreV1Api, KubeConfig, Watch } from '@kubernetes/client-node';
import { VirtualClock } from '../../base/clock.ts';
import { until } from '../../base/testing/until.ts';
import { startControlPlane, type ControlPlane, type ControlPlaneOptions } from './control-plane.ts';

const started: ControlPlane[] = [];

async function start(options?: ControlPlaneOptions): Promise<ControlPlane> {
  const controlPlane = await startControlPlane(options);
  started.push(controlPlane);
  return controlPlane;
}

afterEach(async () => {
  await Promise.all(started.splice(0).map((controlPlane) => controlPlane.stop()));
});

function configOf({ kubeconfig }: ControlPlane): KubeConfig {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  return config;
}

const core = (controlPlane: ControlPlane): CoreV1Api => configOf(controlPlane).makeApiClient(CoreV1Api);
const apps = (controlPlane: ControlPlane): AppsV1Api => configOf(controlPlane).makeApiClient(AppsV1Api);

const deployment = (replicas: number): Parameters<AppsV1Api['createNamespacedDeployment']>[0] => ({
  namespace: 'default',
  body: {
    metadata: { name: 'web' },
    spec: {
      replicas,
      selector: { matchLabels: { app: 'web' } },
      template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'nginx' }] } },
    },
  },
});

const isComplete = async (controlPlane: ControlPlane, replicas: number): Promise<boolean> =>
  (await apps(controlPlane).readNamespacedDeployment({ namespace: 'default', name: 'web' })).status?.readyReplicas ===
  replicas;

test('a Deployment rolls out on fake nodes, and reset restores the initial state', async () => {
  const controlPlane = await start({ nodes: 2 });
  await apps(controlPlane).createNamespacedDeployment(deployment(3));
  await until(() => isComplete(controlPlane, 3));
  const api = core(controlPlane);
  await api.createNamespace({ body: { metadata: { name: 'mine' } } });
  await controlPlane.reset();
  expect((await api.listPodForAllNamespaces()).items).toEqual([]);
  expect((await apps(controlPlane).listDeploymentForAllNamespaces()).items).toEqual([]);
  await expect(api.readNamespace({ name: 'mine' })).rejects.toMatchObject({ code: 404 });
  // The names can be reused, and the controllers still work.
  await apps(controlPlane).createNamespacedDeployment(deployment(1));
  await until(() => isComplete(controlPlane, 1));
});

test('a fork starts with the same objects and is independent', async () => {
  const controlPlane = await start({ controllers: [], scheduler: false });
  const api = core(controlPlane);
  await api.createNamespacedConfigMap({ namespace: 'default', body: { metadata: { name: 'a' }, data: { k: '1' } } });
  const fork = await controlPlane.fork();
  started.push(fork);
  await api.deleteNamespacedConfigMap({ namespace: 'default', name: 'a' });
  expect((await core(fork).readNamespacedConfigMap({ namespace: 'default', name: 'a' })).data).toEqual({ k: '1' });
});

test.each([
  ['a fork', (source: ControlPlane) => source.fork()],
  ['a start from a snapshot', (source: ControlPlane) => startControlPlane({ from: source.snapshot() })],
])('%s has no history in which its objects are created', async (_, copyOf) => {
  const copy = await copyOf(await start({ controllers: [], scheduler: false }));
  started.push(copy);
  const firstEvent = new Promise((resolve) => {
    const seen = (type: string, { code }: { readonly code?: number }): void => resolve([type, code]);
    void new Watch(configOf(copy)).watch('/api/v1/namespaces', { resourceVersion: '1' }, seen, resolve);
  });
  expect(await firstEvent).toEqual(['ERROR', 410]);
});

test.each([
  ['0 * * * *', 3, ['01T01:00', '01T02:00', '01T03:00']],
  ['0 6 * * *', 3 * 24, ['01T06:00', '02T06:00', '03T06:00']],
])(
  'a CronJob with schedule "%s" runs three times, on time, in %i hours of virtual time',
  async (schedule, hours, times) => {
    // Clients validate certificates against the system clock, so a virtual time in the past must work.
    const clock = new VirtualClock(Date.parse('2001-01-01T00:30:00Z'));
    const controlPlane = await start({ nodes: 1, clock });
    const batch = configOf(controlPlane).makeApiClient(BatchV1Api);
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
    await batch.createNamespacedCronJob({
      namespace: 'default',
      body: {
        metadata: { name: 'often' },
        spec: { schedule, successfulJobsHistoryLimit: 100, jobTemplate: { spec: { template } } },
      },
    });
    await controlPlane.advance(hours * 3_600_000);
    const { items } = await batch.listNamespacedJob({ namespace: 'default' });
    expect(items.map(({ status }) => status?.succeeded)).toEqual([1, 1, 1]);
    expect(items.map(({ status }) => status?.startTime?.toISOString().slice(8, 16)).sort()).toEqual(times);
    expect(clock.nowMs()).toBe(Date.parse('2001-01-01T00:30:00Z') + hours * 3_600_000);
  },
  300_000,
);

test('a watch from before a restart with older state gets 410 Gone', async () => {
  const first = await start({ controllers: [], scheduler: false });
  const from = first.snapshot();
  await core(first).createNamespace({ body: { metadata: { name: 'late' } } });
  const known = await first.currentRevision();
  const second = await start({ controllers: [], scheduler: false, from, after: known + 1_000 });
  expect(await second.currentRevision()).toBeGreaterThan(known + 1_000);
  const ended = new Promise((resolve) => {
    const seen = (type: string, { code }: { readonly code?: number }): void => resolve([type, code]);
    void new Watch(configOf(second)).watch('/api/v1/namespaces', { resourceVersion: String(known) }, seen, resolve);
  });
  // Without `after`, the client would never learn that the namespace is gone.
  expect(await ended).toEqual(['ERROR', 410]);
});

test('a Job with a deadline and a TTL is deleted within an hour of virtual time', async () => {
  const controlPlane = await start({ scheduler: false, clock: new VirtualClock(Date.parse('2001-01-01T00:30:00Z')) });
  const batch = configOf(controlPlane).makeApiClient(BatchV1Api);
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'busybox' }] } };
  await batch.createNamespacedJob({
    namespace: 'default',
    body: { metadata: { name: 'late' }, spec: { activeDeadlineSeconds: 600, ttlSecondsAfterFinished: 600, template } },
  });
  await controlPlane.advance(3_600_000);
  expect((await batch.listNamespacedJob({ namespace: 'default' })).items).toEqual([]);
});

test('faults: a held watch delivers events only after its release, and a dropped watch closes', async () => {
  const controlPlane = await start({ controllers: [], scheduler: false });
  const config = configOf(controlPlane);
  const api = config.makeApiClient(CoreV1Api);
  const seen: string[] = [];
  let ended = false;
  const watch = async (resource: string): Promise<unknown> =>
    new Watch(config).watch(
      `/api/v1/namespaces/default/${resource}`,
      {},
      (_type: string, { metadata }: { readonly metadata: { readonly name: string } }) => seen.push(metadata.name),
      () => {
        ended = true;
      },
    );
  const letGo = controlPlane.faults.holdWatches('configmaps');
  await Promise.all([watch('configmaps'), watch('secrets')]);
  await api.createNamespacedConfigMap({ namespace: 'default', body: { metadata: { name: 'first' } } });
  await api.createNamespacedSecret({ namespace: 'default', body: { metadata: { name: 'second' } } });
  await until(() => Promise.resolve(seen.length === 1));
  expect(seen).toEqual(['second']);
  letGo();
  await until(() => Promise.resolve(seen.length === 2));
  expect(ended).toBe(false);
  controlPlane.faults.dropWatches('secrets');
  await until(() => Promise.resolve(ended));
}, 120_000);

test('faults: controllers recover from failed writes, dropped and held watches, and a crash', async () => {
  // Disable the controller that creates ConfigMaps, so that the injected error hits the test's own write.
  const controllers = ['*', '-root-ca-certificate-publisher-controller'];
  const controlPlane = await start({ nodes: 1, controllers });
  const { faults } = controlPlane;
  const api = core(controlPlane);
  faults.failWrites({ operation: 'CREATE', resource: 'configmaps', status: 503 });
  const body = { metadata: { name: 'a' } };
  await expect(api.createNamespacedConfigMap({ namespace: 'default', body })).rejects.toMatchObject({ code: 503 });
  await api.createNamespacedConfigMap({ namespace: 'default', body });
  // The controllers must recover from each of these faults.
  faults.failWrites({ operation: 'CREATE', resource: 'pods', status: 500, times: 2 });
  faults.dropWatches();
  const crashed = controlPlane.crashControllersAfter(3);
  const letGo = faults.holdWatches('replicasets');
  await apps(controlPlane).createNamespacedDeployment(deployment(4));
  await crashed;
  letGo();
  await until(() => isComplete(controlPlane, 4));
  expect((await api.listNamespacedPod({ namespace: 'default' })).items).toHaveLength(4);
});

test("the kubernetes Service and its Endpoints have the API server's port", async () => {
  const controlPlane = await start({ controllers: [], scheduler: false });
  const api = core(controlPlane);
  const place = { namespace: 'default', name: 'kubernetes' };
  const port = Number(new URL(controlPlane.url).port);
  expect((await api.readNamespacedService(place)).spec?.ports?.[0]?.targetPort).toBe(port);
  expect((await api.readNamespacedEndpoints(place)).subsets?.[0]?.ports?.[0]?.port).toBe(port);
});

test('reset cancels an advance that is still running', async () => {
  const clock = new VirtualClock(0);
  const controlPlane = await start({ clock });
  const centuryMs = 100 * 365 * 24 * 3_600_000;
  const advancing = controlPlane.advance(centuryMs);
  await controlPlane.reset();
  await advancing;
  expect(clock.nowMs()).toBeLessThan(centuryMs);
});
