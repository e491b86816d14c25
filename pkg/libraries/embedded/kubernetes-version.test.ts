import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { versionOfSnapshot } from '../../apiserver/storage/data-version.ts';
import { SystemClock } from '../../base/clock.ts';
import { DowngradeError } from '../../api/downgrade-error.ts';
import { ApiClient } from '../../client/api-client.ts';
import { checkDowngrade } from '../../client/check-downgrade.ts';
import { CredentialFiles } from '../../client/credentials.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { nodes } from '../../client/resources.ts';
import { startControlPlane, type ControlPlane, type ControlPlaneOptions, type Snapshot } from './control-plane.ts';
import { fakeNode } from './fake-nodes/fake-node.ts';
import { readEtcdState, writeEtcdState } from '../saved-state/etcd-state.ts';
import { packObjects, unpackObjects } from '../saved-state/packed-objects.ts';

const started: ControlPlane[] = [];
afterAll(() => Promise.all(started.map((controlPlane) => controlPlane.stop())));

async function start(options: ControlPlaneOptions): Promise<ControlPlane & { readonly client: ApiClient }> {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false, ...options });
  started.push(controlPlane);
  const transport = controlPlane.transport('admin', 'system:masters');
  const deps = { clock: new SystemClock() };
  return {
    ...controlPlane,
    client: new ApiClient({ server: 'https://test' }, transport, { token: () => undefined }, deps),
  };
}

const template = { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'db', image: 'redis' }] } };
const statefulSets = '/apis/apps/v1/namespaces/default/statefulsets';
const statefulSet = (name: string, spec: object = {}): object => ({
  metadata: { name },
  spec: { selector: { matchLabels: { app: 'db' } }, template, ...spec },
});

/** A 1.37 state that 1.36 can hold, and one that it cannot. */
let lossless: Snapshot;
let lossy: Snapshot;
let newer: Awaited<ReturnType<typeof start>>;

beforeAll(async () => {
  newer = await start({ kubernetesVersion: 'v1.37' });
  const { client } = newer;
  const node = fakeNode('node-1', 0, 0, '1.37');
  const nodeInfo = { ...node.status?.nodeInfo, runningInUserNamespace: true };
  await client.raw('POST', '/api/v1/nodes', { ...node, status: { ...node.status, nodeInfo } });
  await client.raw('POST', statefulSets, statefulSet('defaulted'));
  lossless = newer.snapshot();
  await client.raw(
    'POST',
    statefulSets,
    statefulSet('fast', { updateStrategy: { rollingUpdate: { maxUnavailable: 3 } } }),
  );
  await client.raw('POST', '/apis/resource.k8s.io/v1/devicetaintrules', {
    metadata: { name: 'broken' },
    spec: { deviceSelector: { driver: 'gpu.example.com' }, taint: { key: 'broken', effect: 'NoSchedule' } },
  });
  await client.raw('POST', '/api/v1/namespaces/default/podtemplates', {
    metadata: { name: 'labeled' },
    template: { spec: { ...template.spec, securityContext: { seLinuxChangePolicy: 'MountOption' } } },
  });
  const sources = [{ clusterTrustBundle: { name: 'roots', path: 'ca.crt' } }];
  await client.raw('POST', '/api/v1/namespaces/default/podtemplates', {
    metadata: { name: 'trusting' },
    template: { spec: { ...template.spec, volumes: [{ name: 'roots', projected: { sources } }] } },
  });
  lossy = newer.snapshot();
});

test.each(['1.33', '1.99.1', ''])('version %j is rejected', async (kubernetesVersion) => {
  await expect(startControlPlane({ kubernetesVersion })).rejects.toThrow(/unsupported .* 1\.34 to /);
});

test('a downgrade that loses nothing works, and so does the upgrade after it', async () => {
  const older = await start({ from: lossless, kubernetesVersion: '1.36' });
  const upgraded = await start({ from: older.snapshot(), kubernetesVersion: '1.37.0' });
  for (const [{ client }, version] of [
    [older, 'v1.36.2'],
    [upgraded, 'v1.37.0'],
  ] as const) {
    expect(await client.raw('GET', '/version')).toMatchObject({ gitVersion: version });
    const { status } = await client.get(nodes, { name: 'node-1' });
    expect(status?.nodeInfo?.kubeletVersion).toBe(version);
    expect(status?.nodeInfo).not.toHaveProperty('runningInUserNamespace');
    await client.raw('GET', `${statefulSets}/defaulted`);
  }
  await expect(
    older.client.raw('GET', '/apis/apiregistration.k8s.io/v1/apiservices/v1.storagemigration.k8s.io'),
  ).rejects.toMatchObject({ status: 404 });

  const before = older.snapshot();
  await expect(older.restore(lossy)).rejects.toThrow(DowngradeError);
  expect(older.snapshot()).toEqual(before);
});

test('objects of 1.34 survive an upgrade to 1.37, and the fields of 1.35 block the way back', async () => {
  const oldest = await start({ kubernetesVersion: '1.34' });
  const deviceClasses = '/apis/resource.k8s.io/v1/deviceclasses';
  await oldest.client.raw('POST', deviceClasses, { metadata: { name: 'gpu' }, spec: {} });
  const saved = await readEtcdState('file', await writeEtcdState(oldest.snapshot()), featuresOfVersion('1.34'));
  expect([versionOfSnapshot(saved.snapshot), saved.leftOut]).toEqual(['1.34', []]);

  const upgraded = await start({ from: saved.snapshot, kubernetesVersion: '1.37' });
  expect(await upgraded.client.raw('GET', `${deviceClasses}/gpu`)).toMatchObject({ apiVersion: 'resource.k8s.io/v1' });
  await checkDowngrade(upgraded.client, '1.34');
  const spec = { ...template.spec, hostnameOverride: 'db' };
  await upgraded.client.raw('POST', statefulSets, statefulSet('named', { template: { ...template, spec } }));
  await checkDowngrade(upgraded.client, '1.35');
  await expect(checkDowngrade(upgraded.client, '1.34')).rejects.toThrow('hostnameOverride would be dropped');
});

const expectRefusal = async (downgrade: Promise<unknown>): Promise<void> => {
  const error = await downgrade.catch((err: unknown) => err);
  expect(error).toBeInstanceOf(DowngradeError);
  expect((error as DowngradeError).problem.split('\n').toSorted()).toEqual([
    '  DeviceTaintRule broken: 1.36 does not serve this kind',
    expect.stringContaining(
      'PodTemplate default/labeled: template.spec.securityContext.seLinuxChangePolicy would be invalid',
    ),
    '  PodTemplate default/trusting: template.spec.volumes[0].projected.sources[0].clusterTrustBundle would be dropped',
    '  StatefulSet default/fast: spec.updateStrategy.rollingUpdate.maxUnavailable would be dropped',
    'cannot downgrade from Kubernetes 1.37 to 1.36 without losing data:',
  ]);
};

test('a running API server names the objects that a downgrade would lose', async () => {
  await checkDowngrade(newer.client, '1.37');
  await expectRefusal(checkDowngrade(newer.client, '1.36'));
});

test.each([
  [
    'an etcd snapshot',
    async (state: Snapshot) => readEtcdState('file', await writeEtcdState(state), featuresOfVersion('1.36')),
  ],
  ['packed objects', async (state: Snapshot) => unpackObjects(packObjects(state), 0, true, featuresOfVersion('1.36'))],
  [
    'packed objects, read without extensions',
    async (state: Snapshot) => unpackObjects(packObjects(state), 0, false, featuresOfVersion('1.36')),
  ],
])('%s of 1.37 keeps its version, and is refused by 1.36', async (_format, roundTrip) => {
  const { snapshot, leftOut } = await roundTrip(lossy);
  expect([versionOfSnapshot(snapshot), leftOut]).toEqual(['1.37', []]);
  await expectRefusal(startControlPlane({ from: snapshot, kubernetesVersion: '1.36' }));
});

test('a control plane takes the version of its initial state', async () => {
  expect((await start({ from: lossy })).kubernetesVersion).toBe('1.37');
});

test('/metrics is served as protobuf on request from 1.37 on', async () => {
  const accept = 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited';
  const typeOf = async ({ url, kubeconfig }: ControlPlane): Promise<string | undefined> => {
    const tls = new CredentialFiles(parseKubeconfig(kubeconfig, { file: 'test' }), new SystemClock()).tls();
    const [reply] = (await once(get(`${url}/metrics`, { ...tls, agent: false, headers: { accept } }), 'response')) as [
      IncomingMessage,
    ];
    return reply.resume().headers['content-type']?.split(';')[0];
  };
  expect([await typeOf(await start({ kubernetesVersion: '1.36' })), await typeOf(newer)]).toEqual([
    'text/plain',
    'application/vnd.google.protobuf',
  ]);
});
