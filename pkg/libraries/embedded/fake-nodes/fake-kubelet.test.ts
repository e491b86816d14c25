import { PassThrough } from 'node:stream';
import { CoreV1Api, Exec, KubeConfig, type V1Status } from '@kubernetes/client-node';
import { SystemClock, VirtualClock } from '../../../base/clock.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { readOrUndefined } from '../../../client/client-error.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { parseKubeconfig } from '../../../client/kubeconfig.ts';
import { leases } from '../../../client/resources.ts';
import { until } from '../../../base/testing/until.ts';
import { startControlPlane, type ControlPlane } from '../control-plane.ts';
import { FakeKubelet, numberedNodes } from './fake-kubelet.ts';

let controlPlane: ControlPlane | undefined;
afterEach(() => controlPlane?.stop());

/** Creates a pod on the node, and resolves to its IP address when it is running. */
async function addressOfNew(core: CoreV1Api, name: string, nodeName: string): Promise<string | undefined> {
  const place = { namespace: 'default', name };
  const spec = { nodeName, containers: [{ name: 'c', image: 'nginx' }] };
  await core.createNamespacedPod({ namespace: 'default', body: { metadata: { name }, spec } });
  for (;;) {
    const { status } = await core.readNamespacedPod(place);
    if (status?.phase === 'Running') return status.podIP;
    await new Promise(setImmediate);
  }
}

/** Resolves when pods can be created. */
async function coreOf({ kubeconfig }: ControlPlane): Promise<CoreV1Api> {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const core = config.makeApiClient(CoreV1Api);
  while ((await core.listNamespacedServiceAccount({ namespace: 'default' })).items.length === 0)
    await new Promise(setImmediate);
  return core;
}

const controllers = ['serviceaccount-controller'];

test('a pod created after a restore gets an unused IP address', async () => {
  controlPlane = await startControlPlane({ nodes: 1, controllers });
  const core = await coreOf(controlPlane);
  const first = await addressOfNew(core, 'first', 'node-1');
  await controlPlane.restore(controlPlane.snapshot());
  expect(await addressOfNew(core, 'second', 'node-1')).not.toBe(first);
});

test('a Lease is renewed by an update, and comes back after its deletion', async () => {
  controlPlane = await startControlPlane({ controllers });
  const deps = { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger };
  const client = connectClient(parseKubeconfig(controlPlane.kubeconfig, { file: 'embedded' }), deps);
  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const running = new FakeKubelet(
    client,
    { register: numberedNodes(1), version: defaultKubernetesVersion },
    { ...deps, clock },
  ).run(stop.signal);
  const key = { namespace: 'kube-node-lease', name: 'node-1' };
  const isWrittenBy = (operation: string) => async () => {
    clock.advance(10_000);
    const lease = await readOrUndefined(client.get(leases, key));
    return lease?.metadata.managedFields?.some((entry) => entry.operation === operation) === true;
  };
  try {
    await until('the Lease is updated', isWrittenBy('Update'));
    const { metadata } = await client.get(leases, key);
    await client.delete(leases, key);
    await until('the Lease is back', isWrittenBy('Apply'));
    expect((await client.get(leases, key)).metadata.uid).not.toBe(metadata.uid);
  } finally {
    stop.abort();
    await running;
    client.close();
  }
});

test.each(['coxswain.io/fake', 'coxswain.io/made-up'])('a node labelled %s runs its pods', async (label) => {
  controlPlane = await startControlPlane({ labelledNodes: true, controllers });
  const core = await coreOf(controlPlane);
  await core.createNode({ body: { metadata: { name: 'mine' } } });
  const running = addressOfNew(core, 'early', 'mine');
  await core.patchNode({
    name: 'mine',
    body: [{ op: 'add', path: '/metadata/labels', value: { [label]: '' } }],
  });
  const addresses = [await running, await addressOfNew(core, 'late', 'mine')];
  expect(new Set(addresses).size).toBe(2);
});

test('a pod runs without a signer for its certificate', async () => {
  controlPlane = await startControlPlane({ nodes: 1, controllers, kubernetesVersion: '1.37' });
  const core = await coreOf(controlPlane);
  const key = { namespace: 'default', name: 'web' };
  const sources = [
    { podCertificate: { signerName: 'example.com/pods', keyType: 'ED25519', keyPath: 'key' } },
    { clusterTrustBundle: { name: 'roots', path: 'ca' } },
  ];
  const containers = [{ name: 'c', image: 'nginx', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }];
  const spec = { nodeName: 'node-1', containers, volumes: [{ name: 'tls', projected: { sources } }] };
  const created = await core.createNamespacedPod({ namespace: 'default', body: { metadata: key, spec } });
  expect(created.spec?.volumes?.[0]?.projected?.sources).toEqual(sources);
  await until('the pod runs', async () => (await core.readNamespacedPod(key)).status?.phase === 'Running');
});

describe('the default StorageClass', () => {
  const key = { namespace: 'default', name: 'data' };
  const size = { storage: '1Gi' };
  const accessModes = ['ReadWriteOnce'];
  const claim = { namespace: 'default', body: { metadata: key, spec: { accessModes, resources: { requests: size } } } };
  const volumeOf = async (core: CoreV1Api): Promise<string | undefined> =>
    (await core.readNamespacedPersistentVolumeClaim(key)).spec?.volumeName;

  test('provisions a volume for a pod, and deletes it with its claim', async () => {
    controlPlane = await startControlPlane({ nodes: 1 });
    const core = await coreOf(controlPlane);
    await core.createNamespacedPersistentVolumeClaim(claim);
    const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
    const spec = { volumes, containers: [{ name: 'c', image: 'nginx' }] };
    await core.createNamespacedPod({ namespace: 'default', body: { metadata: key, spec } });
    await until('the pod runs', async () => (await core.readNamespacedPod(key)).status?.phase === 'Running');
    expect(await volumeOf(core)).toMatch(/^pvc-/);
    await core.deleteNamespacedPod(key);
    await core.deleteNamespacedPersistentVolumeClaim(key);
    await until('the volume is gone', async () => (await core.listPersistentVolume()).items.length === 0);
  });

  test('does not prevent binding to a static volume without a class', async () => {
    controlPlane = await startControlPlane({ nodes: 1 });
    const core = await coreOf(controlPlane);
    const spec = { accessModes, capacity: size, hostPath: { path: '/data' } };
    await core.createPersistentVolume({ body: { metadata: { name: 'static' }, spec } });
    await core.createNamespacedPersistentVolumeClaim(claim);
    await until('the claim is bound', async () => (await volumeOf(core)) !== undefined);
    expect(await volumeOf(core)).toBe('static');
  });
});

test('exec returns the newest matching rule, fails without one, and is recorded', async () => {
  controlPlane = await startControlPlane({ nodes: 1, controllers });
  await addressOfNew(await coreOf(controlPlane), 'db', 'node-1');
  const config = new KubeConfig();
  config.loadFromString(controlPlane.kubeconfig);
  const exec = (...command: string[]): Promise<readonly unknown[]> =>
    new Promise((resolve, reject) => {
      const stdout = new PassThrough();
      const onStatus = ({ status }: V1Status): void => resolve([status, String(stdout.read() ?? '')]);
      new Exec(config).exec('default', 'db', 'c', command, stdout, null, null, false, onStatus).catch(reject);
    });
  expect(await exec('ls')).toEqual(['Failure', '']);
  controlPlane.exec.respond({ exitCode: 1 });
  controlPlane.exec.respond({ pod: 'db', command: 'ctl status', stdout: 'healthy' });
  expect(await exec('dbctl', 'status')).toEqual(['Success', 'healthy']);
  expect(await exec('dbctl', 'stop')).toEqual(['Failure', '']);
  expect(controlPlane.exec.calls.map(({ command }) => command.join(' '))).toEqual(['ls', 'dbctl status', 'dbctl stop']);
});
