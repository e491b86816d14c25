import { installGatewayApi, reinstallGatewayApi } from '../../pkg/addons/ingress/gateway/install.ts';
import { definitionOf, isTrue } from '../../pkg/api/kinds/apiextensions/definition.ts';
import { SystemClock, VirtualClock } from '../../pkg/base/clock.ts';
import type { JsonObject } from '../../pkg/base/json.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { ApiClient } from '../../pkg/client/api-client.ts';
import { readOrUndefined } from '../../pkg/client/client-error.ts';
import { metricsApiName, metricsApiService } from '../../pkg/client/metrics-api-service.ts';
import type { ApiObject, ObjectKey, Resource } from '../../pkg/client/resource.ts';
import { apiServices, customResourceDefinitions } from '../../pkg/client/resources.ts';
import { type ControlPlane, startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { groupSnapshotDefinitions } from '../../pkg/kubeadm/cluster/group-snapshot-crds.ts';
import { keepChanges } from '../../pkg/kubeadm/cluster/preserve-changes.ts';
import { snapshotDefinitions } from '../../pkg/kubeadm/cluster/snapshot-crds.ts';
import { ensure, waitFor } from '../../pkg/kubeadm/connections/api.ts';

const clock = new SystemClock();
const collection = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const name = 'volumesnapshots.snapshot.storage.k8s.io';
const snapshots = '/apis/snapshot.storage.k8s.io/v1/namespaces/default/volumesnapshots';
const anyFields = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
let controlPlane: ControlPlane;

function connect(userAgent: string, group = 'system:masters'): ApiClient {
  const transport = controlPlane.transport('someone', group);
  return new ApiClient({ server: 'https://embedded', userAgent }, transport, { token: () => undefined }, { clock });
}

/** Does what `kubeadm init` and `kubeadm upgrade` do. */
async function installBuiltIn(): Promise<void> {
  const client = connect('kubeadm');
  const find = <T extends ApiObject>(resource: Resource<T>, key: ObjectKey): Promise<T | undefined> =>
    readOrUndefined(client.get(resource, key));
  const objects = [...snapshotDefinitions, ...groupSnapshotDefinitions, metricsApiService('kube-system', 'built-in')];
  for (const object of await keepChanges({ find }, objects)) await ensure(client, object);
}

/** Returns a project's own release of a CRD that exists. */
async function release(of: string, version = 'v1', openAPIV3Schema: JsonObject = anyFields): Promise<JsonObject> {
  const { group, names, scope } = (await connect('kubectl').get(customResourceDefinitions, { name: of })).spec;
  const annotations = {
    'api-approved.kubernetes.io': 'unapproved',
    'gateway.networking.k8s.io/bundle-version': 'v1.2.0',
  };
  const versions = [{ name: version, served: true, storage: true, schema: { openAPIV3Schema } }];
  const spec = { group, names: { ...names }, scope, versions };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: of, annotations },
    spec,
  };
}

const versionsOf = async (of: string): Promise<readonly string[] | undefined> =>
  (await readOrUndefined(connect('kubectl').get(customResourceDefinitions, { name: of })))?.spec.versions.map(
    (row) => row.name,
  );

function createSnapshot(): Promise<ApiObject> {
  const spec = { source: { persistentVolumeClaimName: 'data' } };
  const body = { apiVersion: 'snapshot.storage.k8s.io/v1', kind: 'VolumeSnapshot', metadata: { name: 'a' }, spec };
  return waitFor('the CRD', () => connect('kubectl').raw<ApiObject>('POST', snapshots, body), { timeoutMs: 60_000 });
}

beforeEach(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  await installBuiltIn();
});
afterEach(() => controlPlane.stop());

test('Helm installs over a built-in CRD and APIService, whose objects stay and which do not come back', async () => {
  const helm = connect('Helm/3.19.0');
  const snapshot = await createSnapshot();
  await expect(helm.get(customResourceDefinitions, { name })).rejects.toThrow('not found');
  await expect(helm.delete(customResourceDefinitions, { name })).rejects.toThrow('not found');
  await expect(helm.get(apiServices, { name: metricsApiName })).rejects.toThrow('not found');
  await helm.raw('POST', collection, await release(name));
  await helm.raw('POST', '/apis/apiregistration.k8s.io/v1/apiservices', metricsApiService('monitoring', 'chart'));
  await installBuiltIn();
  expect(await versionsOf(name)).toEqual(['v1']);
  expect((await helm.get(apiServices, { name: metricsApiName })).spec?.service?.name).toBe('chart');
  expect(await helm.raw('GET', `${snapshots}/a`)).toEqual(snapshot);
  await expect(helm.raw('POST', collection, await release(name))).rejects.toThrow('already exists');
});

test("a create does not replace a CRD if a user's object would lose data, or without permission to update it", async () => {
  const kubectl = connect('kubectl');
  await createSnapshot();
  for (const lossy of [await release(name, 'v1beta1'), await release(name, 'v1', { type: 'object' })])
    await expect(kubectl.raw('POST', collection, lossy)).rejects.toThrow('already exists');
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'creators' } };
  const rules = [{ apiGroups: ['*'], resources: ['customresourcedefinitions'], verbs: ['create'] }];
  await ensure(kubectl, { ...rbac, kind: 'ClusterRole', rules });
  const roleRef = { kind: 'ClusterRole', name: 'creators' };
  await ensure(kubectl, {
    ...rbac,
    kind: 'ClusterRoleBinding',
    roleRef,
    subjects: [{ kind: 'Group', name: 'creators' }],
  });
  await expect(connect('kubectl', 'creators').raw('POST', collection, await release(name))).rejects.toThrow(
    'already exists',
  );
});

test('a server-side apply can drop the stored version only of a CRD without objects', async () => {
  const apply = async (of: string): Promise<unknown> =>
    connect('kubectl').raw('PATCH', `${collection}/${of}?fieldManager=kubectl`, await release(of, 'v1alpha1'), {
      contentType: 'application/apply-patch+yaml',
    });
  await createSnapshot();
  await expect(apply(name)).rejects.toThrow('was previously a storage version');
  expect(await apply('volumegroupsnapshots.groupsnapshot.storage.k8s.io')).toMatchObject({
    status: { storedVersions: ['v1alpha1'] },
  });
});

test('an older Gateway API stays as it is, and the built-in CRDs that it lacks are removed', async () => {
  const controller = connect('ingress-controller');
  const stop = new AbortController();
  const deps = { clock, logger: silentLogger, signal: stop.signal };
  const [classes, policies, tcp] = ['gatewayclasses', 'backendtlspolicies', 'tcproutes'].map(
    (plural) => `${plural}.gateway.networking.k8s.io`,
  ) as [string, string, string];
  await installGatewayApi(controller, deps);
  await connect('kubectl').raw('POST', collection, await release(classes));
  await connect('kubectl').raw('POST', collection, await release(policies, 'v1alpha3'));
  const virtual = new VirtualClock();
  const running = reinstallGatewayApi(controller, { ...deps, clock: virtual });
  while ((await versionsOf(tcp)) !== undefined) await virtual.advanceAsync(30_000);
  await installGatewayApi(controller, deps);
  expect([await versionsOf(policies), await versionsOf(tcp)]).toEqual([['v1alpha3'], undefined]);
  stop.abort();
  await running;
});

test('a built-in CRD is stored twice, is served once it is established, and conflicts with no apply', async () => {
  const client = connect('kubectl');
  const { metadata } = await client.raw<ApiObject>('GET', collection);
  const deps = { clock, logger: silentLogger, signal: new AbortController().signal };
  await installGatewayApi(connect('ingress-controller'), deps);
  const routes = 'httproutes.gateway.networking.k8s.io';
  const query = { fieldSelector: `metadata.name=${routes}`, resourceVersion: metadata.resourceVersion };
  const eventTypes: string[] = [];
  for await (const { type, object } of client.watch(customResourceDefinitions, query, deps)) {
    eventTypes.push(type);
    if (isTrue(definitionOf(object as JsonObject), 'Established')) break;
  }
  expect(eventTypes).toEqual(['ADDED', 'MODIFIED']);
  await client.raw('GET', '/apis/gateway.networking.k8s.io/v1/httproutes');
  const stored = await client.get(customResourceDefinitions, { name: routes });
  expect(stored.metadata.managedFields).toMatchObject([
    { manager: 'ingress-controller', fieldsV1: { 'f:spec': { 'f:group': {} } } },
    { manager: 'kube-apiserver', subresource: 'status' },
  ]);
  const applied = await client.raw<ApiObject>(
    'PATCH',
    `${collection}/${routes}?fieldManager=user`,
    await release(routes),
    {
      contentType: 'application/apply-patch+yaml',
    },
  );
  expect(applied.metadata.generation).toBe(2);
});
