import type { JsonObject } from '../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { put, testDeps, user, type TestDeps } from '../authentication/testdata/deps.ts';
import { readAdmissionConfig } from './admission-config.ts';
import { buildAdmission, type AdmissionConfig } from './admission.ts';

const base: AdmissionConfig = { enable: [], disable: [], notReadySeconds: 300, unreachableSeconds: 300 };
const allow: Authorizer = {
  authorize: () => Promise.resolve({ allowed: true, reason: '' }),
  rulesFor: () => Promise.resolve({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};
const only = (names: (request: RequestAttributes) => boolean): Authorizer => ({
  ...allow,
  authorize: (request) => Promise.resolve({ allowed: names(request) ? true : undefined, reason: '' }),
});

/** Runs a single plugin as the server does. */
async function run(
  deps: TestDeps,
  name: string,
  object: JsonObject,
  {
    as = 'jane',
    settings,
    authorizer = allow,
    ...about
  }: {
    readonly as?: string;
    readonly settings?: AdmissionConfig['settings'];
    readonly authorizer?: Authorizer;
  } & Partial<AdmissionAttributes> = {},
) {
  const plugins = buildAdmission(
    { ...base, enable: [name], ...(settings === undefined ? {} : { settings }) },
    { authorizer },
    deps,
  );
  const plugin = plugins.find((candidate) => candidate.name === name) as AdmissionPlugin;
  const metadata = object['metadata'] as { readonly name?: string };
  const attributes: AdmissionAttributes = {
    operation: about.oldObject === undefined ? 'CREATE' : 'UPDATE',
    user: user(as),
    group: '',
    version: 'v1',
    kind: String(object['kind']),
    resource: 'pods',
    subresource: '',
    namespace: 'ns',
    name: metadata.name ?? '',
    dryRun: false,
    warn: () => undefined,
    ...about,
  };
  if (!plugin.handles(attributes.operation, attributes)) return object;
  const next = (await plugin.mutate?.({ ...attributes, object })) ?? object;
  await plugin.validate?.({ ...attributes, object: next });
  return next;
}

async function inNamespace(annotations: JsonObject = {}): Promise<TestDeps> {
  const deps = testDeps();
  await put(deps, '', 'namespaces', {
    kind: 'Namespace',
    apiVersion: 'v1',
    metadata: { name: 'ns', annotations } as never,
    status: { phase: 'Active' },
  });
  return deps;
}

const pod = (spec: JsonObject = {}, metadata: JsonObject = {}): JsonObject => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: { name: 'p', ...metadata },
  spec: { containers: [{ name: 'c', image: 'x' }], ...spec },
});
const rejection = (message: string, status = 403) => ({ status, message });
const specOf = (object: JsonObject) => object['spec'] as Record<string, unknown>;

describe('PodTolerationRestriction', () => {
  const one = { key: 'team', operator: 'Equal', value: 'a', effect: 'NoSchedule' };
  test('merges the defaults of the namespace and checks its whitelist', async () => {
    const deps = await inNamespace({
      'scheduler.alpha.kubernetes.io/defaultTolerations': JSON.stringify([one]),
      'scheduler.alpha.kubernetes.io/tolerationsWhitelist': '[{"key":"team","operator":"Exists"}]',
    });
    expect(specOf(await run(deps, 'PodTolerationRestriction', pod()))['tolerations']).toEqual([one]);
    expect(
      specOf(await run(deps, 'PodTolerationRestriction', pod({ tolerations: [{ key: 'team', operator: 'Exists' }] })))[
        'tolerations'
      ],
    ).toEqual([{ key: 'team', operator: 'Exists' }]);
    await expect(
      run(deps, 'PodTolerationRestriction', pod({ tolerations: [{ operator: 'Exists' }] })),
    ).rejects.toMatchObject(
      rejection(
        'pod tolerations (possibly merged with namespace default tolerations) conflict with its namespace whitelist',
        500,
      ),
    );
  });
  test('the file applies to namespaces without annotations; pods other than best-effort tolerate memory pressure', async () => {
    const settings = { tolerations: { default: [one as never], whitelist: [one as never] } };
    const deps = await inNamespace();
    expect(specOf(await run(deps, 'PodTolerationRestriction', pod(), { settings }))['tolerations']).toEqual([one]);
    const busy = pod({ containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '1' } } }] });
    await expect(run(deps, 'PodTolerationRestriction', busy, { settings })).rejects.toMatchObject({
      message: expect.stringContaining('conflict with its cluster whitelist'),
    });
    expect(specOf(await run(deps, 'PodTolerationRestriction', busy))['tolerations']).toEqual([
      { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
    ]);
    await expect(
      run(
        await inNamespace({ 'scheduler.alpha.kubernetes.io/defaultTolerations': '{' }),
        'PodTolerationRestriction',
        pod(),
      ),
    ).rejects.toMatchObject({ status: 500 });
  });
});

test('ExtendedResourceToleration tolerates the taints of requested devices', async () => {
  const requesting = pod({
    containers: [{ name: 'c', image: 'x', resources: { requests: { 'example.com/gpu': '1', cpu: '1' } } }],
  });
  expect(specOf(await run(testDeps(), 'ExtendedResourceToleration', requesting))['tolerations']).toEqual([
    { key: 'example.com/gpu', operator: 'Exists', effect: 'NoSchedule' },
  ]);
});

test('PodNodeSelector merges selectors, rejects conflicts and selectors that the file does not allow', async () => {
  const deps = await inNamespace({ 'scheduler.alpha.kubernetes.io/node-selector': 'env=dev' });
  const settings = { nodeSelectors: { clusterDefaultNodeSelector: 'env=prod', ns: 'env=dev,disk=ssd' } };
  expect(
    specOf(await run(deps, 'PodNodeSelector', pod({ nodeSelector: { disk: 'ssd' } }), { settings }))['nodeSelector'],
  ).toEqual({ env: 'dev', disk: 'ssd' });
  await expect(run(deps, 'PodNodeSelector', pod({ nodeSelector: { env: 'x' } }))).rejects.toMatchObject(
    rejection('pods "p" is forbidden: pod node label selector conflicts with its namespace node label selector'),
  );
  await expect(run(deps, 'PodNodeSelector', pod({ nodeSelector: { zone: 'a' } }), { settings })).rejects.toMatchObject(
    rejection('pods "p" is forbidden: pod node label selector labels conflict with its namespace whitelist'),
  );
  expect(
    specOf(
      await run(await inNamespace(), 'PodNodeSelector', pod(), {
        settings: { nodeSelectors: { clusterDefaultNodeSelector: 'env=prod' } },
      }),
    )['nodeSelector'],
  ).toEqual({ env: 'prod' });
});

test('namespaces: NamespaceAutoProvision creates a missing one, but not in a dry run; NamespaceExists rejects the request', async () => {
  const deps = testDeps();
  await expect(run(deps, 'NamespaceExists', pod())).rejects.toMatchObject(rejection('namespaces "ns" not found', 404));
  const stored = () => deps.storage.get(storedAt('', 'namespaces'), { namespace: '', name: 'ns' });
  await run(deps, 'NamespaceAutoProvision', pod(), { dryRun: true });
  expect(await stored()).toBeUndefined();
  await run(deps, 'NamespaceAutoProvision', pod());
  expect((await stored())?.object).toMatchObject({
    metadata: { labels: { 'kubernetes.io/metadata.name': 'ns' } },
    status: { phase: 'Active' },
  });
});

test("AlwaysDeny, DenyServiceExternalIPs and LimitPodHardAntiAffinityTopology reject with upstream's messages", async () => {
  const deps = testDeps();
  await expect(run(deps, 'AlwaysDeny', pod())).rejects.toMatchObject(
    rejection('pods "p" is forbidden: admission control is denying all modifications'),
  );
  const service = (externalIPs: readonly string[]): JsonObject => ({
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name: 's' },
    spec: { externalIPs },
  });
  await expect(
    run(deps, 'DenyServiceExternalIPs', service(['1.1.1.1']), { resource: 'services' }),
  ).rejects.toMatchObject(rejection('services "s" is forbidden: Use of external IPs is denied by admission control'));
  await run(deps, 'DenyServiceExternalIPs', service(['1.1.1.1']), {
    resource: 'services',
    oldObject: service(['2.2.2.2', '1.1.1.1']),
  });
  const apart = pod({
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'zone' }] } },
  });
  await expect(run(deps, 'LimitPodHardAntiAffinityTopology', apart)).rejects.toMatchObject(
    rejection(
      'pods "p" is forbidden: affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey zone but only key kubernetes.io/hostname is allowed',
    ),
  );
});

test('OwnerReferencesPermissionEnforcement checks permissions to delete and to block deletion', async () => {
  const deps = testDeps();
  const owned = (kind: string, extra: JsonObject = {}): JsonObject =>
    pod({}, { ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'o', uid: 'u', ...extra }] });
  const name = 'OwnerReferencesPermissionEnforcement';
  await expect(run(deps, name, owned('ReplicaSet'), { authorizer: only(() => false) })).rejects.toMatchObject(
    rejection('pods "p" is forbidden: cannot set an ownerRef on a resource you can\'t delete: , <nil>'),
  );
  const deleter = only(({ verb }) => verb === 'delete');
  await run(deps, name, owned('ReplicaSet'), { authorizer: deleter });
  await expect(
    run(deps, name, owned('ReplicaSet', { blockOwnerDeletion: true }), { authorizer: deleter }),
  ).rejects.toMatchObject(
    rejection(
      'pods "p" is forbidden: cannot set blockOwnerDeletion if an ownerReference refers to a resource you can\'t set finalizers on: , <nil>',
    ),
  );
  await run(deps, name, owned('ReplicaSet', { blockOwnerDeletion: true }), {
    authorizer: only(
      ({ verb, resource, subresource }) =>
        verb === 'delete' || (resource === 'replicasets' && subresource === 'finalizers'),
    ),
  });
  await expect(run(deps, name, owned('Nope', { blockOwnerDeletion: true }))).rejects.toMatchObject({
    message: expect.stringContaining('cannot find RESTMapping for APIVersion apps/v1 Kind Nope'),
  });
  await run(deps, name, owned('ReplicaSet', { blockOwnerDeletion: true }), {
    authorizer: only(() => false),
    oldObject: owned('ReplicaSet', { blockOwnerDeletion: true }),
  });
});

test('EventRateLimit allows a burst, then a steady rate', async () => {
  const deps = testDeps();
  const settings = { eventLimits: [{ type: 'Namespace', qps: 1, burst: 2, cacheSize: 10 }] } as const;
  const plugin = buildAdmission({ ...base, enable: ['EventRateLimit'], settings }, { authorizer: allow }, deps).find(
    ({ name }) => name === 'EventRateLimit',
  ) as AdmissionPlugin;
  const event: AdmissionAttributes = {
    operation: 'CREATE',
    user: user('u'),
    group: '',
    version: 'v1',
    kind: 'Event',
    resource: 'events',
    subresource: '',
    namespace: 'ns',
    name: 'e',
    dryRun: false,
    warn: () => undefined,
  };
  await plugin.validate?.(event);
  await plugin.validate?.(event);
  await expect(plugin.validate?.(event)).rejects.toMatchObject({
    status: 429,
    reason: 'TooManyRequests',
    message: 'Too many requests: limit reached on type Namespace for key ns',
  });
  await plugin.validate?.({ ...event, namespace: 'other' });
  await deps.clock.advanceAsync(1000);
  await plugin.validate?.(event);
});

describe('pods on their nodes', () => {
  async function withNode(): Promise<TestDeps> {
    const deps = await inNamespace();
    await put(deps, '', 'nodes', {
      kind: 'Node',
      apiVersion: 'v1',
      metadata: {
        name: 'w1',
        labels: { 'topology.kubernetes.io/zone': 'z', 'kubernetes.io/os': 'linux', other: '1' },
      } as never,
      status: { allocatable: { cpu: '2', memory: '1Gi' } },
    });
    return deps;
  }
  const requesting = (cpu: string, generation: number, nodeName = 'w1'): JsonObject => ({
    ...pod({ nodeName, containers: [{ name: 'c', image: 'x', resources: { requests: { cpu } } }] }, { generation }),
    status: { qosClass: 'Guaranteed' },
  });
  test('a resize must fit the node', async () => {
    const deps = await withNode();
    const resize = { subresource: 'resize', oldObject: requesting('1', 1) };
    await expect(run(deps, 'PodResizeValidator', requesting('3', 2), resize)).rejects.toMatchObject(
      rejection(
        'pods "p" is forbidden: node didn\'t have enough allocatable resources: cpu, requested: 3000, allocatable: 2000',
      ),
    );
    await run(deps, 'PodResizeValidator', requesting('2', 2), resize);
    await expect(run(deps, 'PodResizeValidator', requesting('2', 2, 'gone'), resize)).rejects.toMatchObject(
      rejection('pods "p" is forbidden: node "gone" not found'),
    );
  });
  test('a node must declare the features that an update needs; CPU of a Guaranteed pod needs none since 1.36', async () => {
    const deps = await withNode();
    const oldObject = requesting('1', 1);
    await run(deps, 'NodeDeclaredFeatureValidator', requesting('2', 2), { subresource: 'resize', oldObject });
    const whole = pod(
      {
        nodeName: 'w1',
        resources: { limits: { cpu: '1' } },
        containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '1' } } }],
      },
      { generation: 2 },
    );
    await expect(
      run(deps, 'NodeDeclaredFeatureValidator', whole, { subresource: 'resize', oldObject }),
    ).rejects.toMatchObject(
      rejection(
        'pods "p" is forbidden: pod update requires features InPlacePodLevelResourcesVerticalScaling which are not available on node "w1"',
      ),
    );
    const init = (cpu: string, generation: number, restartPolicy?: string): JsonObject =>
      pod(
        {
          nodeName: 'w1',
          initContainers: [
            {
              name: 'i',
              image: 'x',
              resources: { requests: { cpu } },
              ...(restartPolicy === undefined ? {} : { restartPolicy }),
            },
          ],
          containers: [{ name: 'c', image: 'x' }],
        },
        { generation },
      );
    await expect(
      run(deps, 'NodeDeclaredFeatureValidator', init('2', 2), { subresource: 'resize', oldObject: init('1', 1) }),
    ).rejects.toMatchObject(
      rejection(
        'pods "p" is forbidden: pod update requires features InPlacePodVerticalScalingInitContainers which are not available on node "w1"',
      ),
    );
    await run(deps, 'NodeDeclaredFeatureValidator', init('2', 2, 'Always'), {
      subresource: 'resize',
      oldObject: init('1', 1, 'Always'),
    });
  });
  test('a binding copies zone and region of the node', async () => {
    const binding = {
      kind: 'Binding',
      apiVersion: 'v1',
      metadata: { name: 'p' },
      target: { kind: 'Node', name: 'w1' },
    };
    expect(await run(await withNode(), 'PodTopologyLabels', binding, { subresource: 'binding' })).toMatchObject({
      metadata: { labels: { 'topology.kubernetes.io/zone': 'z' } },
    });
    expect(
      await run(
        await withNode(),
        'PodTopologyLabels',
        pod({ nodeName: 'w1' }, { labels: { 'topology.kubernetes.io/zone': 'mine', own: 'a' } }),
      ),
    ).toMatchObject({ metadata: { labels: { 'topology.kubernetes.io/zone': 'z', own: 'a' } } });
  });
});

describe('the file', () => {
  const read = (files: Readonly<Record<string, string>>) =>
    readAdmissionConfig('/c/main', {
      resolve: (_, file) => `/c/${file}`,
      readText: (file) =>
        Object.hasOwn(files, file) ? Promise.resolve(files[file] as string) : Promise.reject(new Error('no such file')),
    });
  const main = (plugins: string): string =>
    `apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins:\n${plugins}`;
  test('configures plugins inline or by path', async () => {
    const settings = await read({
      '/c/main': main(
        '- {name: PodSecurity, path: ps}\n- name: EventRateLimit\n  configuration: {apiVersion: eventratelimit.admission.k8s.io/v1alpha1, kind: Configuration, limits: [{type: Server, qps: 1, burst: 2}]}\n',
      ),
      '/c/ps':
        'apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration\ndefaults: {enforce: baseline}\nexemptions: {usernames: [root]}\n',
    });
    expect(settings.eventLimits).toEqual([{ type: 'Server', qps: 1, burst: 2, cacheSize: 4096 }]);
    const privileged = pod({ hostNetwork: true });
    await expect(run(await inNamespace(), 'PodSecurity', privileged, { settings })).rejects.toMatchObject({
      message: expect.stringContaining('violates PodSecurity "baseline:latest": host namespaces'),
    });
    await run(await inNamespace(), 'PodSecurity', privileged, { settings, as: 'root' });
  });
  test('limits resources to namespaces with a quota for them', async () => {
    const settings = await read({
      '/c/main': main(
        '- name: ResourceQuota\n  configuration: {apiVersion: apiserver.config.k8s.io/v1, kind: ResourceQuotaConfiguration, limitedResources: [{resource: pods, matchContains: [cpu]}]}\n',
      ),
    });
    const deps = await inNamespace();
    const busy = pod({ containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '1' } } }] });
    await expect(run(deps, 'ResourceQuota', busy, { settings })).rejects.toMatchObject(
      rejection('pods "p" is forbidden: insufficient quota to consume: cpu,requests.cpu'),
    );
    await run(deps, 'ResourceQuota', pod(), { settings });
  });
  test('sets the credentials for calling webhooks', async () => {
    const user = (name: string, token: string): string => `{name: "${name}", user: {token: ${token}}}`;
    const settings = await read({
      '/c/main': main('- {name: ValidatingAdmissionWebhook, path: hooks}\n'),
      '/c/hooks':
        'apiVersion: apiserver.config.k8s.io/v1\nkind: WebhookAdmissionConfiguration\nkubeConfigFile: users\n',
      '/c/users': `apiVersion: v1\nkind: Config\nusers: [${user('*.n.svc', 'a')}, ${user('b.example.com:8443', 'b')}]\n`,
    });
    expect(settings.webhookUsers).toEqual({
      ValidatingAdmissionWebhook: new Map([
        ['*.n.svc', { headers: { authorization: 'Bearer a' } }],
        ['b.example.com:8443', { headers: { authorization: 'Bearer b' } }],
      ]),
    });
    await expect(
      read({ '/c/main': main('- {name: MutatingAdmissionWebhook, configuration: {kind: Pod}}\n') }),
    ).rejects.toMatchObject({ code: 'invalid' });
  });
  test('is rejected with a reason when it is invalid', async () => {
    await expect(read({})).rejects.toMatchObject({
      code: 'unreadable',
      message: 'unable to read admission control configuration from "/c/main" [no such file]',
    });
    await expect(read({ '/c/main': 'kind: Pod' })).rejects.toMatchObject({ code: 'invalid' });
    await expect(read({ '/c/main': main('- {name: LimitRanger, configuration: {a: 1}}') })).rejects.toMatchObject({
      code: 'notBuilt',
    });
    expect(await read({ '/c/main': 'podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: a=b}' })).toEqual({
      nodeSelectors: { clusterDefaultNodeSelector: 'a=b' },
    });
  });
});

test('LimitRanger also checks a claim that grows', async () => {
  const deps = await inNamespace();
  await put(deps, '', 'limitranges', {
    kind: 'LimitRange',
    metadata: { name: 'l', namespace: 'ns' },
    spec: { limits: [{ type: 'PersistentVolumeClaim', max: { storage: '2Gi' } }] },
  });
  const claim = (storage: string): JsonObject => ({
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'c' },
    spec: { resources: { requests: { storage } } },
  });
  await expect(
    run(deps, 'LimitRanger', claim('3Gi'), { resource: 'persistentvolumeclaims', oldObject: claim('1Gi') }),
  ).rejects.toMatchObject(
    rejection(
      'persistentvolumeclaims "c" is forbidden: maximum storage usage per PersistentVolumeClaim is 2Gi, but request is 3Gi',
    ),
  );
});

test('among default classes created in the same second, the first by name wins', async () => {
  const deps = await inNamespace();
  for (const name of ['a', 'b'])
    await put(deps, 'storage.k8s.io', 'storageclasses', {
      kind: 'StorageClass',
      metadata: { name, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } } as never,
    });
  expect(
    specOf(
      await run(
        deps,
        'DefaultStorageClass',
        { kind: 'PersistentVolumeClaim', metadata: { name: 'c' }, spec: {} },
        { resource: 'persistentvolumeclaims' },
      ),
    )['storageClassName'],
  ).toBe('a');
});

test('AlwaysPullImages does not change pods that existed before it', async () => {
  const policyOf = (object: JsonObject) =>
    (specOf(object)['containers'] as { imagePullPolicy?: string }[])[0]?.imagePullPolicy;
  const old = pod({ containers: [{ name: 'c', image: 'x', imagePullPolicy: 'IfNotPresent' }] });
  expect(policyOf(await run(testDeps(), 'AlwaysPullImages', old))).toBe('Always');
  expect(
    policyOf(
      await run(
        testDeps(),
        'AlwaysPullImages',
        { ...old, metadata: { name: 'p', labels: { a: 'b' } } },
        { oldObject: old },
      ),
    ),
  ).toBe('IfNotPresent');
  expect(
    policyOf(
      await run(
        testDeps(),
        'AlwaysPullImages',
        pod({ containers: [{ name: 'c', image: 'y', imagePullPolicy: 'IfNotPresent' }] }),
        { oldObject: old },
      ),
    ),
  ).toBe('Always');
});
