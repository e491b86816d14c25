import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { Features, type GateOverrides } from '../../api/features/features.ts';
import { flowSchema } from '../../api/kinds/flowcontrol/flow-schema.ts';
import { priorityLevelConfiguration } from '../../api/kinds/flowcontrol/priority-level.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { JsonObject } from '../../base/json.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Storage } from '../storage/storage.ts';
import { put, testDeps, type TestDeps } from '../authentication/testdata/deps.ts';
import { runBootstrap, type BootstrapConfig } from './bootstrap.ts';
import { firstServiceAddress } from './cluster-objects.ts';
import { flowSchemas, priorityLevels } from './flow-control.ts';
import { identityName } from './identity-lease.ts';
import { reconcileRole } from './reconcile.ts';
import { bootstrapRoles } from './roles.ts';
import { recordedFacts } from '../../base/testing/recorded.ts';

const config: BootstrapConfig = {
  features: defaultFeatures,
  advertiseAddress: '192.0.2.10',
  port: 6443,
  serviceRanges: ['10.96.0.0/16'],
  hostname: 'm-k8s',
  enabledVersions: new Set(),
  clientCa: 'PEM',
  requestHeader: {
    ca: 'PEM',
    allowedNames: ['front-proxy-client'],
    usernameHeaders: ['X-Remote-User'],
    groupHeaders: ['X-Remote-Group'],
    uidHeaders: [],
    extraHeaderPrefixes: ['X-Remote-Extra-'],
  },
};
const plurals: Readonly<Record<string, readonly [group: string, plural: string]>> = {
  ClusterRole: ['rbac.authorization.k8s.io', 'clusterroles'],
  ClusterRoleBinding: ['rbac.authorization.k8s.io', 'clusterrolebindings'],
  Role: ['rbac.authorization.k8s.io', 'roles'],
  RoleBinding: ['rbac.authorization.k8s.io', 'rolebindings'],
  Namespace: ['', 'namespaces'],
  ConfigMap: ['', 'configmaps'],
  PriorityClass: ['scheduling.k8s.io', 'priorityclasses'],
  Endpoints: ['', 'endpoints'],
  Service: ['', 'services'],
  EndpointSlice: ['discovery.k8s.io', 'endpointslices'],
  IPAddress: ['networking.k8s.io', 'ipaddresses'],
  ServiceCIDR: ['networking.k8s.io', 'servicecidrs'],
  FlowSchema: ['flowcontrol.apiserver.k8s.io', 'flowschemas'],
  PriorityLevelConfiguration: ['flowcontrol.apiserver.k8s.io', 'prioritylevelconfigurations'],
  APIService: ['apiregistration.k8s.io', 'apiservices'],
};

/** Removes texts, times, certificates and generated metadata, which differ between clusters. */
function comparable(object: JsonObject): JsonObject {
  const {
    uid: _uid,
    resourceVersion: _rv,
    creationTimestamp: _time,
    generation: _generation,
    ...metadata
  } = object['metadata'] as JsonObject;
  const text = JSON.stringify({ ...object, metadata }, (key, value: unknown) =>
    ['description', 'lastTransitionTime', 'since', 'client-ca-file', 'requestheader-client-ca-file'].includes(key)
      ? '*'
      : value,
  );
  return JSON.parse(text) as JsonObject;
}

async function read(deps: TestDeps, kind: string, namespace: string, name: string): Promise<JsonObject | undefined> {
  const [group, plural] = plurals[kind] as readonly [string, string];
  return (await deps.storage.get(storedAt(group, plural), { namespace, name }))?.object;
}

test('aggregated roles are created with their rules, which a later start leaves to the controller', async () => {
  const deps = testDeps();
  const rulesOf = async (name: string) => (await read(deps, 'ClusterRole', '', name))?.['rules'] as JsonObject[];
  await runBootstrap(config, deps);
  expect(await rulesOf('view')).toEqual(await rulesOf('system:aggregate-to-view'));
  expect(await rulesOf('admin')).toEqual(expect.arrayContaining(await rulesOf('view')));
  const resource = storedAt(...(plurals['ClusterRole'] as [string, string]));
  await deps.storage.update(resource, { namespace: '', name: 'view' }, (view) => ({ ...view?.object, rules: [] }));
  await runBootstrap(config, deps);
  expect(await rulesOf('view')).toEqual([]);
});

test('bindings are created in one step, although kubeadm has created its own', async () => {
  const deps = testDeps();
  await put(deps, 'rbac.authorization.k8s.io', 'clusterrolebindings', { metadata: { name: 'kubeadm:cluster-admins' } });
  const inOneStep: string[] = [];
  const storage: Storage = deps.storage;
  storage.createAll = (_, items) => {
    inOneStep.push(...items.map(({ key }) => key.name));
    return Promise.resolve(false);
  };
  await runBootstrap(config, deps);
  // A role and its binding have this name.
  expect(inOneStep.filter((name) => name === 'system:basic-user')).toHaveLength(2);
});

describe('against a real server', () => {
  const known = recordedFacts<{ readonly apiserver: readonly JsonObject[] }>('bootstrap').apiserver;
  test('every object is as recorded', async () => {
    const deps = testDeps();
    await runBootstrap({ ...config, features: featuresOfVersion('1.36') }, deps);
    for (const expected of known) {
      const kind = String(expected['kind']);
      if (kind === 'Lease') continue;
      const { namespace = '', name } = expected['metadata'] as { namespace?: string; name: string };
      const stored = await read(deps, kind, namespace, name);
      // Upstream leaves aggregated rules to kube-controller-manager, which the recorded server ran without.
      const actual = stored?.['aggregationRule'] === undefined ? stored : { ...stored, rules: expected['rules'] };
      expect([kind, name, actual === undefined ? undefined : comparable(actual)]).toEqual([
        kind,
        name,
        comparable(expected),
      ]);
    }
    const count = async (kind: string) =>
      (await deps.storage.list(storedAt(...(plurals[kind] as [string, string])), { match: 'latest' })).items.length;
    // `coxswain:step-teller` and its binding have no upstream counterpart: upstream components report no steps.
    const own: Readonly<Record<string, number>> = { ClusterRole: 1, ClusterRoleBinding: 1 };
    for (const kind of Object.keys(plurals))
      expect([kind, await count(kind)]).toEqual([
        kind,
        known.filter((object) => object['kind'] === kind).length + (own[kind] ?? 0),
      ]);
  });
});

describe('a second pass', () => {
  test('writes nothing', async () => {
    const deps = testDeps();
    await runBootstrap(config, deps);
    const roles = storedAt('rbac.authorization.k8s.io', 'clusterroles');
    const before = await deps.storage.list(roles, { match: 'latest' });
    await runBootstrap(config, deps);
    const after = await deps.storage.list(roles, { match: 'latest' });
    expect(after.items.map((item) => item.revision)).toEqual(before.items.map((item) => item.revision));
  });

  test('restores missing rules and keeps protected roles', async () => {
    const deps = testDeps();
    await runBootstrap(config, deps);
    const roles = storedAt('rbac.authorization.k8s.io', 'clusterroles');
    const strip = (name: string, annotation: string) =>
      deps.storage.update(roles, { namespace: '', name }, (current) => {
        const object = current?.object as JsonObject;
        const metadata = {
          ...(object['metadata'] as JsonObject),
          annotations: { 'rbac.authorization.kubernetes.io/autoupdate': annotation },
        };
        return { ...object, metadata, rules: [{ verbs: ['get'], apiGroups: [''], resources: ['mine'] }] };
      });
    await strip('system:discovery', 'true');
    await strip('system:basic-user', 'false');
    await runBootstrap(config, deps);
    expect((await read(deps, 'ClusterRole', '', 'system:discovery'))?.['rules']).toHaveLength(12);
    expect((await read(deps, 'ClusterRole', '', 'system:basic-user'))?.['rules']).toHaveLength(1);
  });

  test('the endpoints contain the addresses of all running servers', async () => {
    const deps = testDeps();
    await runBootstrap(config, deps);
    await runBootstrap({ ...config, advertiseAddress: '192.0.2.11' }, deps);
    expect((await read(deps, 'Endpoints', 'default', 'kubernetes'))?.['subsets']).toMatchObject([
      { addresses: [{ ip: '192.0.2.10' }, { ip: '192.0.2.11' }] },
    ]);
  });
});

test('reconciling returns the same object when nothing is missing', () => {
  const role = {
    kind: 'ClusterRole',
    metadata: { name: 'x', labels: {}, annotations: {} },
    rules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }],
  };
  expect(reconcileRole(role, { ...role, rules: [{ verbs: ['get'], apiGroups: [''], resources: ['pods'] }] })).toBe(
    role,
  );
});

test('initial objects pass the validation of updates', () => {
  const errors = [
    ...flowSchemas('2026-01-01T00:00:00Z').map((object) => flowSchema.validate?.(object)),
    ...priorityLevels().map((object) => priorityLevelConfiguration.validate?.(object)),
  ];
  expect(errors.flat()).toEqual([]);
});

test('the first address of a service range', () => {
  expect(firstServiceAddress('10.96.0.0/12')).toBe('10.96.0.1');
  expect(firstServiceAddress('172.30.255.0/24')).toBe('172.30.255.1');
  expect(firstServiceAddress('fd00:10:96::/112')).toBe('fd00:10:96::1');
});

test('identity names are 26 base32 characters', () => {
  expect(identityName('m-k8s')).toMatch(/^apiserver-[a-z2-7]{26}$/);
});

test('a feature gate adds its rules to the roles of the components that need them', () => {
  const about = (gates: GateOverrides): readonly unknown[] =>
    bootstrapRoles(new Features('1.36', gates))
      .filter((role) => JSON.stringify(role).includes('devicetaintrules'))
      .map((role) => (role['metadata'] as JsonObject)['name']);
  expect(about({})).toEqual([]);
  expect(about({ DRADeviceTaintRules: true })).toEqual([
    'system:kube-scheduler',
    'system:controller:device-taint-eviction-controller',
  ]);
});

test('the node controller may read Leases from 1.37 on', () => {
  const rules = (features: Features): string =>
    JSON.stringify(
      bootstrapRoles(features).find(
        (role) => (role['metadata'] as JsonObject)['name'] === 'system:controller:node-controller',
      ),
    );
  expect(rules(new Features('1.36'))).not.toContain('leases');
  expect(rules(new Features('1.37'))).toContain('leases');
});

test('an upgrade removes the APIService of a version that is no longer served', async () => {
  const deps = testDeps();
  const withBeta = {
    ...config,
    features: featuresOfVersion('1.36'),
    enabledVersions: new Set(['networking.k8s.io/v1beta1']),
  };
  await runBootstrap(withBeta, deps);
  expect(await read(deps, 'APIService', '', 'v1beta1.networking.k8s.io')).toBeDefined();
  await runBootstrap({ ...withBeta, features: new Features('1.37') }, deps);
  expect(await read(deps, 'APIService', '', 'v1beta1.networking.k8s.io')).toBeUndefined();
  expect(await read(deps, 'APIService', '', 'v1.networking.k8s.io')).toBeDefined();
});

test('without an endpoint reconciler, the server creates the Service but no endpoints', async () => {
  const deps = testDeps();
  await runBootstrap({ ...config, writesEndpoints: false }, deps);
  const key = { namespace: 'default', name: 'kubernetes' };
  expect(await deps.storage.get(storedAt('', 'services'), key)).toBeDefined();
  expect(await deps.storage.get(storedAt('', 'endpoints'), key)).toBeUndefined();
});
