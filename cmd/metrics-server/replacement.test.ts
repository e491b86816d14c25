import { apiRegistration } from '../../pkg/addons/metrics-server/registration.ts';
import { onDemandAnnotation } from '../../pkg/api/on-demand.ts';
import { SystemClock, VirtualClock } from '../../pkg/base/clock.ts';
import type { JsonObject } from '../../pkg/base/json.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { SeededRandom } from '../../pkg/base/random.ts';
import { ApiClient } from '../../pkg/client/api-client.ts';
import { metricsApiName, metricsApiService } from '../../pkg/client/metrics-api-service.ts';
import { apiServices, deployments } from '../../pkg/client/resources.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { metricsServerObjects, metricsWorkload } from '../../pkg/kubeadm/cluster/metrics-addon.ts';
import { migrateMetricsServer } from '../../pkg/kubeadm/upgrade/migrations/metrics-server-names.ts';
import { startingOnDemand } from '../../pkg/kubeadm/cluster/on-demand.ts';
import { keepChanges } from '../../pkg/kubeadm/cluster/preserve-changes.ts';
import { ClusterSession } from '../../pkg/kubeadm/cluster/session.ts';
import { createFixture, nodeOf, plainKubeconfig, type NodeFixture } from '../../pkg/kubeadm/testing/fixture.ts';

const [clock, node, namespace] = [new SystemClock(), nodeOf(), 'kube-system'];
let controlPlane: ControlPlane;
let fixture: NodeFixture;
let session: ClusterSession;

function connect(userAgent: string, user: string, ...groups: readonly string[]): ApiClient {
  const transport = controlPlane.transport(user, ...groups);
  return new ApiClient({ server: 'https://embedded', userAgent }, transport, { token: () => undefined }, { clock });
}

beforeEach(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  fixture = createFixture();
  await fixture.files.write('/etc/kubernetes/admin.conf', plainKubeconfig(controlPlane.url));
  const options = { files: fixture.files, clock, printLine: () => undefined, dryRun: false, timeoutMs: 10_000 };
  session = new ClusterSession({ ...options, connect: () => connect('kubeadm', 'admin', 'system:masters') });
});
afterEach(async () => {
  fixture.remove();
  await controlPlane.stop();
});

const install = async (): Promise<void> => session.apply(await keepChanges(session, metricsServerObjects(node)));
const backend = async (): Promise<string | undefined> =>
  (await session.find(apiServices, { name: metricsApiName }))?.spec?.service?.name;

/** Applies the APIService of another metrics server server-side, without forcing conflicts. */
function takeOver(): Promise<unknown> {
  const { apiVersion, kind, spec } = metricsApiService('monitoring', 'metrics-server');
  const body = { apiVersion, kind, metadata: { name: metricsApiName }, spec };
  const path = `/apis/apiregistration.k8s.io/v1/apiservices/${metricsApiName}?fieldManager=helm`;
  return session.client.raw('PATCH', path, body, { contentType: 'application/apply-patch+yaml' });
}

test('apart from the APIService, no object has a name or a pod label of the metrics-server project', () => {
  const objects = metricsServerObjects(node).filter(({ kind }) => kind !== 'APIService');
  for (const { metadata } of objects) expect(metadata).toMatchObject({ name: expect.stringMatching(/^coxswain[:-]/) });
  expect(JSON.stringify(objects)).not.toContain('"k8s-app":"metrics-server"');
});

test('another metrics server takes over the API, and the built-in one returns when it is uninstalled', async () => {
  await install();
  const [virtual, stop] = [new VirtualClock(), new AbortController()];
  const client = connect('metrics-server', `system:serviceaccount:${namespace}:${metricsWorkload}`);
  const deps = { clock: virtual, random: new SeededRandom(1), logger: silentLogger };
  const running = apiRegistration(client, { namespace, name: metricsWorkload }, deps).run(stop.signal);
  // The second round replaces the APIService that the server itself has created.
  for (let round = 0; round < 2; round++) {
    await takeOver();
    await install();
    await virtual.advanceAsync(60_000);
    expect(await backend()).toBe('metrics-server');
    await session.remove(apiServices, { name: metricsApiName });
    while ((await backend()) === undefined) await virtual.advanceAsync(1000);
    expect(await backend()).toBe(metricsWorkload);
    const owned = async (): Promise<string> =>
      JSON.stringify((await session.find(apiServices, { name: metricsApiName }))?.metadata.managedFields);
    while ((await owned()).includes('f:service')) await new Promise(setImmediate);
  }
  stop.abort();
  await running;
});

test.each([
  ['replaces the add-on of 1.36.0', undefined, metricsWorkload],
  ["keeps the user's own metrics server", 'registry.k8s.io/metrics-server/metrics-server:v0.8.0', 'metrics-server'],
])('an upgrade %s', async (_title, image, expected) => {
  const text = JSON.stringify(metricsServerObjects(node)).replaceAll(metricsWorkload, 'metrics-server');
  const earlier = image === undefined ? text : text.replace(/"image":"[^"]*"/, `"image":"${image}"`);
  await session.apply(JSON.parse(earlier) as JsonObject[]);
  await migrateMetricsServer(session, node);
  const { items } = await session.client.list(deployments, { namespace });
  expect([await backend(), ...items.map(({ metadata }) => metadata.name)]).toEqual([expected, expected]);
});

test('the APIService is released although another writer changes its field managers meanwhile', async () => {
  const { client } = session;
  const raw = client.raw.bind(client);
  let hasWritten = false;
  jest.spyOn(client, 'raw').mockImplementation(async (method, path, ...rest) => {
    if (method === 'PATCH' && path.endsWith(metricsApiName) && !hasWritten) {
      hasWritten = true;
      const { apiVersion, kind } = metricsApiService(namespace, metricsWorkload);
      const body = { apiVersion, kind, metadata: { name: metricsApiName, labels: { other: 'yes' } } };
      await raw('PATCH', `${path}?fieldManager=other`, body, { contentType: 'application/apply-patch+yaml' });
    }
    return raw(method, path, ...rest);
  });
  await install();
  expect(hasWritten).toBe(true);
  await takeOver();
  expect(await backend()).toBe('metrics-server');
});

test('a server that starts on demand keeps its state through an upgrade and a second init', async () => {
  const key = { namespace, name: metricsWorkload };
  const init = async (): Promise<void> =>
    session.apply(await startingOnDemand(session, await keepChanges(session, metricsServerObjects(node)), '[]'));
  const state = async (): Promise<unknown> => {
    const found = await session.find(deployments, key);
    return [found?.spec?.replicas, found?.metadata.annotations?.[onDemandAnnotation]];
  };
  await init();
  await install();
  expect(await state()).toEqual([0, '[]']);
  const started = { metadata: { annotations: null }, spec: { replicas: 1 } };
  await session.client.patch(deployments, key, { type: 'merge', body: started });
  await install();
  await init();
  expect(await state()).toEqual([1, undefined]);
});
