import { LocalPathProvisioner } from '../../pkg/addons/local-path/provisioner.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import type { JsonObject } from '../../pkg/base/json.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { SeededRandom } from '../../pkg/base/random.ts';
import { ApiClient } from '../../pkg/client/api-client.ts';
import { Informer } from '../../pkg/client/informer.ts';
import type { ApiObject, Resource } from '../../pkg/client/resource.ts';
import { configMaps, deployments, events, persistentVolumeClaims } from '../../pkg/client/resources.ts';
import { persistentVolumes, pods } from '../../pkg/client/resources.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import type { PersistentVolume, Pod } from '../../pkg/generated/types/core-v1.ts';
import { localPathKey, localPathObjects } from '../../pkg/kubeadm/cluster/local-path-addon.ts';
import { ensure } from '../../pkg/kubeadm/connections/api.ts';
import { nodeOf } from '../../pkg/kubeadm/testing/fixture.ts';
import { fillTemplate } from './main.ts';

const deps = { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger };
const { namespace } = localPathKey;
const stop = new AbortController();
const helpers: Pod[] = [];
let controlPlane: ControlPlane;
let admin: ApiClient;
let running: Promise<void>;

function connect(user: string, ...groups: readonly string[]): ApiClient {
  const transport = controlPlane.transport(user, ...groups);
  return new ApiClient({ server: 'https://embedded' }, transport, { token: () => undefined }, deps);
}

beforeAll(async () => {
  controlPlane = await startControlPlane({ controllers: ['persistentvolume-binder-controller'], scheduler: false });
  admin = connect('admin', 'system:masters');
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1', labels: { zone: 'a' } } };
  for (const object of [...localPathObjects(nodeOf()), node]) await ensure(admin, object);
  const kubelet = new Informer(admin, pods, {}, deps);
  kubelet.onChange(({ kind, object }) => {
    if (kind !== 'added') return;
    helpers.push(object);
    const body = { status: { phase: 'Succeeded' } };
    void admin.patch(pods, object.metadata, { type: 'merge', body, subresource: 'status' });
  });
  const client = connect(`system:serviceaccount:${namespace}:local-path-provisioner-service-account`);
  const provisioner = new LocalPathProvisioner({ namespace, helperImage: 'helper' }, { ...deps, client, fillTemplate });
  running = runServices([kubelet, provisioner], stop.signal);
});
afterAll(async () => {
  stop.abort(new Error('test over'));
  await running;
  await controlPlane.stop();
});

/** Waits for an object to be created, changed or deleted. */
async function first<T extends ApiObject>(
  resource: Resource<T>,
  matches: (object: T, kind: string) => boolean,
): Promise<T> {
  const informer = new Informer(admin, resource, {}, deps);
  const found = new AbortController();
  informer.onChange(({ object, kind }) => {
    if (matches(object, kind)) found.abort(object);
  });
  await informer.run(found.signal);
  return found.signal.reason as T;
}

async function createClaim(name: string, ofClass: JsonObject = {}, spec: JsonObject = {}): Promise<void> {
  await ensure(admin, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    provisioner: 'rancher.io/local-path',
    ...ofClass,
    metadata: { name, annotations: ofClass['annotations'] },
  });
  const annotations = { 'volume.kubernetes.io/selected-node': 'w1', team: '../../other' };
  await ensure(admin, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: 'default', name, annotations },
    spec: {
      storageClassName: name,
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Ki' } },
      ...spec,
    },
  });
}

const volumeOf = (claim: string): Promise<PersistentVolume> =>
  first(persistentVolumes, ({ spec, status }) => spec.claimRef?.name === claim && status?.phase === 'Bound');

function configure(config: JsonObject): Promise<unknown> {
  const body = { data: { 'config.json': JSON.stringify(config) } };
  return admin.patch(configMaps, { namespace, name: 'local-path-config' }, { type: 'merge', body });
}

test("creates and deletes kind's volume, with helper pods", async () => {
  await createClaim('data');
  const { metadata, spec } = await volumeOf('data');
  const directory = `/var/local-path-provisioner/${metadata.name}_default_data`;
  expect(spec.hostPath).toEqual({ path: directory, type: 'DirectoryOrCreate' });
  expect(metadata.annotations).toEqual({
    'local.path.provisioner/selected-node': 'w1',
    'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path',
  });
  const deleted = first(persistentVolumes, (volume) => volume.metadata.deletionTimestamp !== undefined);
  const key = { namespace: 'default', name: 'data' };
  await admin.patch(persistentVolumeClaims, key, { type: 'merge', body: { metadata: { finalizers: null } } });
  await admin.delete(persistentVolumeClaims, key);
  await deleted;
  expect(
    helpers.map(({ spec: { nodeName, containers } }) => [nodeName, containers[0]?.command, containers[0]?.env?.[0]]),
  ).toEqual(
    ['setup', 'teardown'].map((script) => [
      'w1',
      ['/bin/sh', `/script/${script}`],
      { name: 'VOL_DIR', value: directory },
    ]),
  );
});

test.each([
  ['many', {}, { accessModes: ['ReadWriteMany'] }, 'NodePath only supports ReadWriteOnce'],
  ['block', {}, { volumeMode: 'Block' }, 'does not support block volume provisioning'],
  ['disk', { parameters: { nodePath: '/ssd' } }, {}, "config doesn't contain path /ssd on node w1"],
  ['type', { annotations: { defaultVolumeType: 'nfs' } }, {}, '"nfs" is not a recognised volume type'],
  ['escape', { parameters: { pathPattern: 'default/escape/{{ .PVC.Annotations.team }}' } }, {}, 'must start with'],
])('rejects the claim %s', async (name, ofClass, spec, message) => {
  await createClaim(name, ofClass, spec);
  const event = await first(events, ({ involvedObject, type }) => involvedObject.name === name && type === 'Warning');
  expect(event.message).toContain(message);
});

test("follows the ConfigMap and a class's parameters", async () => {
  const pathPattern = '{{ .PVC.Namespace }}/{{ .PVC.Name }}/';
  const parameters = { nodePath: '/ssd', pathPattern, nodeAffinityKey: 'zone' };
  await createClaim('fast', { parameters, annotations: { defaultVolumeType: 'local' }, reclaimPolicy: 'Retain' });
  await configure({ nodePathMap: [{ node: 'w1', paths: ['/hdd', '/ssd/'] }] });
  expect((await volumeOf('fast')).spec).toMatchObject({
    local: { path: '/ssd/default/fast' },
    persistentVolumeReclaimPolicy: 'Retain',
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', values: ['a'] }] }] } },
  });
  await configure({ sharedFileSystemPath: '/shared' });
  const { spec } = await volumeOf('many');
  expect([spec.hostPath?.path, spec.nodeAffinity]).toEqual([expect.stringMatching(/^\/shared\/pvc-/), undefined]);
});

test("yields while Rancher's provisioner is installed", async () => {
  const runImage = (image: string): Promise<unknown> => {
    const body = { spec: { template: { spec: { containers: [{ name: localPathKey.name, image }] } } } };
    return admin.patch(deployments, localPathKey, { type: 'strategic', body });
  };
  await runImage('rancher/local-path-provisioner:v0.0.32');
  await createClaim('later', { parameters: { nodePath: '/unused' } });
  await first(
    events,
    ({ involvedObject, reason }) => involvedObject.name === 'later' && reason === 'ExternalProvisioning',
  );
  await configure({ sharedFileSystemPath: '/afterwards' });
  await runImage('coxswain');
  expect((await volumeOf('later')).spec.hostPath?.path).toMatch(/^\/afterwards\//);
});
