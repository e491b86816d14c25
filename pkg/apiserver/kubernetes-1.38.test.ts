/** Requests whose result differs between 1.37 and 1.38. */
import { at } from '../api/behavior.ts';
import { featuresOfVersion } from '../api/features/features-of-version.ts';
import { Features } from '../api/features/features.ts';
import type { JsonObject, JsonValue } from '../base/json.ts';
import { type Reply, TestServer } from './testdata/api-server.ts';
import { HttpsPeer } from './testdata/https-peer.ts';

const older = new TestServer();
const newer = new TestServer();
const admission = { enabled: [], disabled: ['ServiceAccount'] };

beforeAll(async () => {
  await older.start({ features: featuresOfVersion('1.37'), admission });
  await newer.start({ features: new Features('1.38', { DRANodeAllocatableResources: true }), admission });
});
afterAll(() => Promise.all([older.end(), newer.end()]));

const core = '/api/v1/namespaces/default';
const post = (server: TestServer, path: string, body: object): Promise<Reply> => server.send('POST', path, { body });
const patch = (server: TestServer, path: string, body: object): Promise<Reply> =>
  server.send('PATCH', path, { body, headers: { 'content-type': 'application/strategic-merge-patch+json' } });
const field = ({ body }: Reply, ...path: readonly (string | number)[]): JsonValue | undefined =>
  at(body as JsonObject, ...path);
const container = { name: 'c', image: 'i' };

test.each([
  ['1.37', older, false],
  ['1.38', newer, true],
])('the resource version after removing the last finalizer in %s', async (_, server, isNew) => {
  const item = `${core}/configmaps/held`;
  await post(server, `${core}/configmaps`, { metadata: { name: 'held', finalizers: ['example.com/a'] } });
  const marked = field(await server.send('DELETE', item), 'metadata', 'resourceVersion');
  const removed = field(await patch(server, item, { metadata: { finalizers: null } }), 'metadata', 'resourceVersion');
  expect(Math.sign(Number(removed) - Number(marked))).toBe(isNew ? 1 : 0);
});

test.each([
  ['1.37', older, String.raw`k:{"name":"\u003c\u0026\u003e\u2028\\u003c"}`],
  ['1.38', newer, 'k:{"name":"<&>\u2028\\\\u003c"}'],
])('the key of a list item in managed fields in %s, also after scaling', async (_, server, key) => {
  const collection = `${core}/replicationcontrollers`;
  const imagePullSecrets = [{ name: '<&>\u2028\\u003c' }];
  const spec = { containers: [container], imagePullSecrets };
  const template = { metadata: { labels: { app: 'keys' } }, spec };
  const keysIn = (reply: Reply): readonly string[] => {
    const path = ['f:spec', 'f:template', 'f:spec', 'f:imagePullSecrets'];
    const entries = field(reply, 'metadata', 'managedFields') as readonly JsonObject[];
    return entries.flatMap((entry) => Object.keys(at(entry, 'fieldsV1', ...path) ?? {}));
  };
  const created = await post(server, collection, { metadata: { name: 'keys' }, spec: { replicas: 1, template } });
  expect(keysIn(created)).toEqual(['.', key]);
  await patch(server, `${collection}/keys/scale?fieldManager=scaler`, { spec: { replicas: 2 } });
  expect(keysIn(await server.send('GET', `${collection}/keys`))).toEqual(['.', key]);
});

describe('the resize of a volume', () => {
  const volumes = [
    { name: 'shm', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
    { name: 'disk', emptyDir: {} },
  ];
  const create = (server: TestServer, name: string, nodeName?: string): Promise<Reply> =>
    post(server, `${core}/pods`, { metadata: { name }, spec: { nodeName, containers: [container], volumes } });
  const resize = (server: TestServer, pod: string, name: string, sizeLimit: string | null): Promise<Reply> =>
    patch(server, `${core}/pods/${pod}/resize`, { spec: { volumes: [{ name, emptyDir: { sizeLimit } }] } });

  test('is ignored in 1.37', async () => {
    await create(older, 'cache');
    expect(field(await resize(older, 'cache', 'shm', '2Mi'), 'spec', 'volumes')).toEqual(volumes);
  });

  test('changes or removes the limit of a volume in memory in 1.38', async () => {
    await create(newer, 'cache');
    expect((await resize(newer, 'cache', 'shm', '2Mi')).body).toMatchObject({
      metadata: { generation: 2 },
      spec: { volumes: [{ emptyDir: { sizeLimit: '2Mi' } }, {}] },
    });
    expect(field(await resize(newer, 'cache', 'shm', null), 'spec', 'volumes', 0, 'emptyDir')).toEqual({
      medium: 'Memory',
    });
    expect(field(await resize(newer, 'cache', 'shm', '-1'), 'message')).toMatch(/sizeLimit/);
    expect(field(await resize(newer, 'cache', 'disk', '2Mi'), 'message')).toMatch(/only mutable for memory-backed/);
    expect((await patch(newer, `${core}/pods/cache`, { spec: { volumes } })).status).toBe(422);
  });

  test('needs a node that declares the feature', async () => {
    await post(newer, '/api/v1/nodes', { metadata: { name: 'old' } });
    await create(newer, 'bound', 'old');
    expect(field(await resize(newer, 'bound', 'shm', '2Mi'), 'message')).toMatch(
      /requires features InPlacePodVerticalScalingMemoryBackedVolumes/,
    );
  });
});

test("1.38 keeps and validates a node's preemption policy", async () => {
  const create = (server: TestServer, ...disableResizePreemption: readonly string[]): Promise<Reply> =>
    post(server, '/api/v1/nodes?dryRun=All', {
      metadata: { name: 'n' },
      spec: { podPreemptionPolicy: { disableResizePreemption } },
    });
  expect(field(await create(older, 'a'), 'spec', 'podPreemptionPolicy')).toBeUndefined();
  expect(field(await create(newer, 'a'), 'spec', 'podPreemptionPolicy')).toEqual({ disableResizePreemption: ['a'] });
  expect(field(await create(newer, 'a', 'a'), 'message')).toMatch(/disableResizePreemption\[1\]: Duplicate value/);
  expect(field(await create(newer, 'a b'), 'message')).toMatch(/disableResizePreemption\[0\]: Invalid value/);
});

describe('a ResourceSlice', () => {
  const create = (server: TestServer, spec: JsonObject): Promise<Reply> =>
    post(server, '/apis/resource.k8s.io/v1/resourceslices?dryRun=All', {
      metadata: { name: 's' },
      spec: { driver: 'gpu.test', allNodes: true, pool: { name: 'p', resourceSliceCount: 1 }, ...spec },
    });
  const device = (fields: JsonObject): JsonObject => ({ devices: [{ name: 'a', ...fields }] });
  const cpu = (resource: JsonObject): JsonObject => device({ nodeAllocatableResources: { cpu: resource } });
  const term = { matchExpressions: [{ key: 'a', operator: 'Exists' }] };

  test('keeps its needs from the node in 1.38', async () => {
    const spec = { skipNodeOperations: ['*'], ...cpu({ mapping: { deviceMultiplier: '2' } }) };
    expect(field(await create(newer, spec), 'spec')).toMatchObject(spec);
    expect(JSON.stringify(field(await create(older, spec), 'spec'))).not.toMatch(/skipNode|nodeAllocatable/);
  });

  test.each<[string, JsonObject]>([
    ['cannot be skipped unless', { skipNodeOperations: ['NodePrepareResources'] }],
    ['skipNodeOperations[0]: Unsupported value', { skipNodeOperations: ['Other'] }],
    ['at least one of mapping or overhead', cpu({})],
    ['exactly one of', cpu({ mapping: {} })],
    ['capacityKey: Not found', cpu({ mapping: { capacityKey: 'a', capacityMultiplier: '1' } })],
    ['must be positive', cpu({ mapping: { deviceMultiplier: '0' } })],
    ['must be non-negative', cpu({ overhead: { perPod: '-1' } })],
    ['must be a node allocatable', device({ nodeAllocatableResources: { 'a.test/b': { overhead: { perPod: '1' } } } })],
    ['more than one slash', device({ attributes: { 'a/b/c': { int: 1 } } })],
    ['signed 64-bit integer', device({ attributes: { a: { version: '9223372036854775808.0.0' } } })],
    [
      'exactly one node selector term',
      {
        allNodes: null,
        perDeviceNodeSelection: true,
        ...device({ nodeSelector: { nodeSelectorTerms: [term, term] } }),
      },
    ],
  ])('is rejected only in 1.38: %s', async (message, spec) => {
    expect((await create(older, spec)).status).toBe(201);
    expect(field(await create(newer, spec), 'message')).toContain(message);
  });
});

test("a pod's extra resources are validated, and kept for a client that does not know them", async () => {
  await post(newer, `${core}/pods`, { metadata: { name: 'gpu' }, spec: { nodeName: 'n', containers: [container] } });
  const write = (extraNodeAllocatableResources: JsonValue): Promise<Reply> =>
    patch(newer, `${core}/pods/gpu/status`, { status: { extraNodeAllocatableResources } });
  const extra = [{ containerName: '', limits: { cpu: '1' } }];
  expect(field(await write([{ containerName: 'other', limits: { cpu: '1' } }]), 'message')).toMatch(
    /Not found: "other"/,
  );
  await write(extra);
  expect(field(await write(null), 'status', 'extraNodeAllocatableResources')).toEqual(extra);
});

test("a quota counts and limits the resources that a pod's devices add", async () => {
  const namespace = '/api/v1/namespaces/devices';
  await post(newer, '/api/v1/namespaces', { metadata: { name: 'devices' } });
  await post(newer, `${namespace}/pods`, { metadata: { name: 'gpu' }, spec: { containers: [container] } });
  await post(newer, `${namespace}/resourcequotas`, { metadata: { name: 'cpu' }, spec: { hard: { cpu: '2' } } });
  await patch(newer, `${namespace}/resourcequotas/cpu/status`, { status: { hard: { cpu: '2' }, used: { cpu: '0' } } });
  const add = (cpu: string): Promise<Reply> =>
    patch(newer, `${namespace}/pods/gpu/status`, {
      status: { extraNodeAllocatableResources: [{ containerName: '', requests: { cpu }, limits: { cpu } }] },
    });
  expect(field(await add('3'), 'message')).toContain('exceeded quota');
  expect((await add('2')).status).toBe(200);
  expect(field(await newer.send('GET', `${namespace}/resourcequotas/cpu`), 'status', 'used')).toEqual({ cpu: '2' });
});

test.each([{ memory: '-1' }, { 'a b': '1' }])('the capacity request %j is rejected only in 1.38', async (requests) => {
  const path = '/apis/resource.k8s.io/v1/namespaces/default/resourceclaimtemplates?dryRun=All';
  const device = { deviceClassName: 'gpu', capacity: { requests } };
  for (const request of [{ exactly: device }, { firstAvailable: [{ name: 'b', ...device }] }]) {
    const template = {
      metadata: { name: 't' },
      spec: { spec: { devices: { requests: [{ name: 'a', ...request }] } } },
    };
    expect((await post(older, path, template)).status).toBe(201);
    expect(field(await post(newer, path, template), 'message')).toContain('capacity.requests');
  }
});

test('a limit of 0 in a container gives the pod no limit in 1.38', async () => {
  const containers = [
    { ...container, resources: { limits: { cpu: '1' } } },
    { name: 'd', image: 'i', resources: { limits: { cpu: '0' } } },
  ];
  const pod = { metadata: { name: 'zero' }, spec: { resources: { requests: { cpu: '1' } }, containers } };
  expect(field(await post(older, `${core}/pods?dryRun=All`, pod), 'spec', 'resources', 'limits')).toEqual({ cpu: '1' });
  expect(field(await post(newer, `${core}/pods?dryRun=All`, pod), 'spec', 'resources', 'limits')).toBeUndefined();
});

test('an update of a ReplicationController gets the warnings of its new template in 1.38', async () => {
  const warningOf = async (server: TestServer): Promise<unknown> => {
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [container] } };
    await post(server, `${core}/replicationcontrollers`, { metadata: { name: 'rc' }, spec: { template } });
    const spec = { template: { spec: { nodeSelector: { 'beta.kubernetes.io/os': 'linux' } } } };
    return (await patch(server, `${core}/replicationcontrollers/rc`, { spec })).headers.warning;
  };
  expect(await warningOf(older)).toBeUndefined();
  expect(await warningOf(newer)).toMatch(/deprecated since v1.14/);
});

test.each([
  ['1.37', older, 403],
  ['1.38', newer, 200],
])('a resize in %s that leaves a value outside a new LimitRange', async (_, server, status) => {
  const namespace = '/api/v1/namespaces/limited';
  const containers = (cpu: string, memory: string): object[] => [
    { ...container, resources: { requests: { cpu, memory } } },
  ];
  await post(server, '/api/v1/namespaces', { metadata: { name: 'limited' } });
  await post(server, `${namespace}/pods`, { metadata: { name: 'p' }, spec: { containers: containers('1', '1Mi') } });
  const limits = [{ type: 'Container', min: { memory: '1Gi' } }];
  await post(server, `${namespace}/limitranges`, { metadata: { name: 'l' }, spec: { limits } });
  const resize = async (cpu: string, memory: string): Promise<number> =>
    (await patch(server, `${namespace}/pods/p/resize?dryRun=All`, { spec: { containers: containers(cpu, memory) } }))
      .status;
  await server.until(async () => (await resize('1', '2Mi')) === 403);
  expect(await resize('2', '1Mi')).toBe(status);
});

describe('staticOrder', () => {
  let peer: HttpsPeer;
  beforeAll(async () => {
    peer = await HttpsPeer.start();
    peer.handle = ({ body }) => {
      const response = { uid: at(body as JsonObject, 'request', 'uid'), allowed: true };
      return { body: { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response } };
    };
  });
  afterAll(() => peer.stop());

  const webhooks = (name: string): JsonObject => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name },
    webhooks: [
      {
        name: 'hook.example.test',
        clientConfig: { url: `${peer.url}/${name[0]}`, caBundle: Buffer.from(peer.ca.certPem).toString('base64') },
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }],
      },
    ],
  });

  async function start(version: '1.37' | '1.38', name: string, settings: JsonObject): Promise<TestServer> {
    const apiVersion = 'apiserver.config.k8s.io/v1';
    const configuration = {
      apiVersion,
      kind: 'WebhookAdmissionConfiguration',
      staticManifestsDir: '/hooks',
      ...settings,
    };
    const server = new TestServer();
    server.files.set(
      '/config',
      JSON.stringify({ apiVersion, kind: 'AdmissionConfiguration', plugins: [{ name, configuration }] }),
    );
    server.files.set('/hooks/m.json', JSON.stringify(webhooks('m.static.k8s.io')));
    await server.start({ features: featuresOfVersion(version), admission: { ...admission, configFile: '/config' } });
    return server;
  }

  test.each([
    ['StaticFirst', 'maz'],
    ['StaticLast', 'azm'],
    ['ByName', 'amz'],
  ])('%s calls the webhooks in the order %s', async (staticOrder, expected) => {
    const server = await start('1.38', 'MutatingAdmissionWebhook', { staticOrder });
    const order = async (): Promise<string> => {
      await post(server, `${core}/secrets?dryRun=All`, { metadata: { name: 's' } });
      return peer.requests
        .splice(0)
        .map(({ url }) => url[1])
        .join('');
    };
    try {
      for (const name of ['z', 'a']) {
        await post(server, '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations', webhooks(name));
      }
      await server.until(async () => (await order()).length === 3);
      expect(await order()).toBe(expected);
    } finally {
      await server.end();
    }
  });

  test.each([
    ['requires Kubernetes 1.38', '1.37', 'MutatingAdmissionWebhook', { staticOrder: 'ByName' }],
    ['Unsupported value: "Last"', '1.38', 'MutatingAdmissionWebhook', { staticOrder: 'Last' }],
    ['may only be set when', '1.38', 'MutatingAdmissionWebhook', { staticOrder: 'ByName', staticManifestsDir: '' }],
    ['only "StaticFirst" is supported', '1.38', 'ValidatingAdmissionWebhook', { staticOrder: 'ByName' }],
  ] as const)('is rejected: %s', async (message, version, plugin, settings) => {
    await expect(start(version, plugin, settings)).rejects.toThrow(message);
  });
});
