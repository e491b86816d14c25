/** What Kubernetes 1.38 changes in the API server. Each test sends the same requests to 1.37 and to 1.38. */
import { at } from '../api/behavior.ts';
import { Features } from '../api/features/features.ts';
import type { JsonObject, JsonValue } from '../base/json.ts';
import { TestServer, type Reply } from './testdata/api-server.ts';

const enabledVersions = new Set(['resource.k8s.io/v1beta1', 'admissionregistration.k8s.io/v1beta1']);
const older = new TestServer();
const newer = new TestServer();
const namespace = '/api/v1/namespaces/default';

type Replies = { readonly before: Reply; readonly after: Reply };

async function both(method: string, path: string, body?: JsonObject): Promise<Replies> {
  return { before: await older.send(method, path, { body }), after: await newer.send(method, path, { body }) };
}

const field = ({ body }: Reply, ...path: readonly (string | number)[]): JsonValue | undefined =>
  at(body as JsonObject, ...path);

beforeAll(async () => {
  await older.start({ enabledVersions, features: new Features('1.37') });
  await newer.start({ enabledVersions, features: new Features('1.38') });
  await both('POST', `${namespace}/serviceaccounts`, { metadata: { name: 'default' } });
});
afterAll(() => Promise.all([older.end(), newer.end()]));

const podSpec = (container: JsonObject = {}, spec: JsonObject = {}): JsonObject => ({
  containers: [{ name: 'app', image: 'app:1', ...container }],
  ...spec,
});

const tryPod = (container: JsonObject, spec?: JsonObject): Promise<Replies> =>
  both('POST', `${namespace}/pods?dryRun=All`, { metadata: { name: 'app' }, spec: podSpec(container, spec) });

const volume = (source: JsonObject): JsonObject => ({ volumes: [{ name: 'data', ...source }] });
const linux = { os: { name: 'linux' } };

test('resource.k8s.io/v1beta1 is removed, and a missing path is a Status', async () => {
  const { before, after } = await both('GET', '/apis/resource.k8s.io/v1beta1/deviceclasses');
  expect(before.status).toBe(200);
  expect(after.status).toBe(404);
  expect((await older.send('GET', '/missing')).text).toBe('404 page not found\n');
  expect((await newer.send('GET', '/missing')).body).toMatchObject({
    kind: 'Status',
    code: 404,
    message: '404 page not found',
  });
});

test('a beta API is deprecated three versions after its introduction', async () => {
  const { before } = await both('GET', '/apis/admissionregistration.k8s.io/v1beta1/mutatingadmissionpolicies');
  expect(before.headers['warning']).toContain('MutatingAdmissionPolicy is deprecated in v1.37+, unavailable in v1.40+');
});

test.each<[string, JsonObject, JsonObject, readonly (string | number)[]]>([
  ['stopSignal', { lifecycle: { stopSignal: 'SIGUSR1' } }, linux, ['containers', 0, 'lifecycle', 'stopSignal']],
  ['mode', {}, volume({ emptyDir: { mode: 0o1750 } }), ['volumes', 0, 'emptyDir', 'mode']],
  ['defaultUser', {}, volume({ secret: { secretName: 'a', defaultUser: 7 } }), ['volumes', 0, 'secret', 'defaultUser']],
  [
    'protocol',
    { livenessProbe: { httpGet: { port: 80, protocol: 'HTTP2' } } },
    {},
    ['containers', 0, 'livenessProbe', 'httpGet', 'protocol'],
  ],
  ['TLS', { startupProbe: { grpc: { port: 80, mode: 'TLS' } } }, {}, ['containers', 0, 'startupProbe', 'grpc', 'mode']],
])('a pod keeps %s', async (_, container, spec, path) => {
  const { before, after } = await tryPod(container, spec);
  expect(before.status).toBe(201);
  expect(field(before, 'spec', ...path)).toBeUndefined();
  expect(field(after, 'spec', ...path)).toBeDefined();
});

test.each<[string, JsonObject, JsonObject]>([
  ['stopSignal: Forbidden', { lifecycle: { stopSignal: 'SIGUSR1' } }, {}],
  ['stopSignal: Unsupported value: "USR1"', { lifecycle: { stopSignal: 'USR1' } }, linux],
  ['stopSignal: Unsupported value: "SIGHUP"', { lifecycle: { stopSignal: 'SIGHUP' } }, { os: { name: 'windows' } }],
  ['emptyDir.mode: Invalid', {}, volume({ emptyDir: { mode: 0o2000 } })],
  ['configMap.defaultUser: Invalid', {}, volume({ configMap: { name: 'a', defaultUser: -1 } })],
  ['items[0].user: Invalid', {}, volume({ secret: { secretName: 'a', items: [{ key: 'a', path: 'a', user: -1 }] } })],
  ['Token.user: Invalid', {}, volume({ projected: { sources: [{ serviceAccountToken: { path: 'a', user: -1 } }] } })],
  ['protocol: Unsupported', { livenessProbe: { httpGet: { port: 80, protocol: 'HTTP3' } } }, {}],
  ['protocol: Invalid', { livenessProbe: { httpGet: { port: 80, protocol: 'HTTP2', scheme: 'HTTPS' } } }, {}],
  ['host: Invalid', { livenessProbe: { httpGet: { port: 80, protocol: 'HTTP2', host: 'other' } } }, {}],
  ['grpc.mode: Unsupported', { livenessProbe: { grpc: { port: 80, mode: 'mTLS' } } }, {}],
])('a pod is rejected with %s', async (message, container, spec) => {
  const { before, after } = await tryPod(container, spec);
  expect(before.status).toBe(201);
  expect(field(after, 'message')).toContain(message);
});

test('a new alpha field is known, and dropped', async () => {
  const { before, after } = await tryPod({}, { podNetwork: 'Isolated' });
  expect(before.headers['warning']).toContain('unknown field');
  expect(after.headers['warning']).toBeUndefined();
  expect(field(after, 'spec', 'podNetwork')).toBeUndefined();
});

test('a StatefulSet can have the strategy Recreate, which prevents a downgrade', async () => {
  const labels = { app: 'db' };
  const template = { metadata: { labels }, spec: podSpec() };
  const spec = { selector: { matchLabels: labels }, template, updateStrategy: { type: 'Recreate' } };
  const path = '/apis/apps/v1/namespaces/default/statefulsets';
  const { before, after } = await both('POST', path, { metadata: { name: 'db' }, spec });
  expect(before.status).toBe(422);
  expect(after.status).toBe(201);
  expect((await newer.send('GET', '/debug/downgrade?to=1.37')).text).toContain('updateStrategy');
});

test('the Status of a deletion, a binding and an eviction has a resource version', async () => {
  await both('POST', `${namespace}/configmaps`, { metadata: { name: 'gone' } });
  await both('POST', `${namespace}/pods`, { metadata: { name: 'web' }, spec: podSpec() });
  const metadata = { name: 'web' };
  const replies = [
    await both('DELETE', `${namespace}/configmaps/gone`),
    await both('POST', `${namespace}/pods/web/binding`, { metadata, target: { name: 'node-1' } }),
    await both('POST', `${namespace}/pods/web/eviction`, { apiVersion: 'policy/v1', kind: 'Eviction', metadata }),
  ];
  for (const { before, after } of replies) {
    expect(field(before, 'metadata')).toEqual({});
    expect(field(after, 'metadata', 'resourceVersion')).toMatch(/^\d+$/);
  }
});

test('a custom resource that is too small is rejected as too short or too few', async () => {
  const properties = {
    text: { type: 'string', minLength: 2 },
    list: { type: 'array', items: { type: 'string' }, minItems: 1 },
  };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: 'object', properties } },
  };
  await both('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'things.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { plural: 'things', kind: 'Thing' }, versions: [version] },
  });
  const thing = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'a' }, text: 'a', list: [] };
  const create = (): Promise<Replies> => both('POST', '/apis/example.com/v1/things', thing);
  let replies = await create();
  while (replies.before.status === 404 || replies.after.status === 404) replies = await create();
  expect(field(replies.before, 'message')).toContain('should be at least 2 chars long');
  expect(field(replies.after, 'message')).toContain('text: Too short: must be at least 2 characters');
  expect(field(replies.after, 'message')).toContain('list: Too few: 0: must have at least 1 item');
});

describe('shardSelector', () => {
  const range = (start: string, end: string): string =>
    `shardRange(object.metadata.namespace, '0x${start}', '0x${end}')`;
  const list = (selector: string): Promise<Replies> =>
    both('GET', `${namespace}/serviceaccounts?shardSelector=${encodeURIComponent(selector)}`);
  // The FNV-1a hash of "default".
  const hash = 'ebada5168620c5fe';
  const below = range('0000000000000000', hash);
  const from = range(hash, '10000000000000000');

  test('selects by hash, and is repeated in the list', async () => {
    const { before, after } = await list(below);
    expect(field(before, 'items')).toHaveLength(1);
    expect(field(after, 'items')).toEqual([]);
    expect(field(after, 'metadata', 'shardInfo')).toEqual({ selector: below });
    expect(field((await list(from)).after, 'items')).toHaveLength(1);
    expect(field((await list(`${below}||${from}`)).after, 'items')).toHaveLength(1);
  });

  test.each([
    ['true', 'expected shardRange()'],
    [range('0', 'ff'), '16-digit hex value'],
    [range(hash, hash), 'must be less than'],
    [from.replace('namespace', 'name'), 'unsupported field path'],
    [`${below} || ${from.replace('namespace', 'uid')}`, 'must use the same field'],
  ])('%s is rejected', async (selector, message) => {
    expect((await list(selector)).after.body).toMatchObject({ code: 400, message: expect.stringContaining(message) });
  });
});

describe('dynamic resource allocation', () => {
  const tryCreate = (resource: string, spec: JsonObject): Promise<Replies> =>
    both('POST', `/apis/resource.k8s.io/v1/${resource}?dryRun=All`, { metadata: { name: 'gpu' }, spec });
  const trySlice = (attribute: JsonObject): Promise<Replies> =>
    tryCreate('resourceslices', {
      driver: 'gpu.example.com',
      pool: { name: 'pool', generation: 1, resourceSliceCount: 1 },
      allNodes: true,
      devices: [{ name: 'gpu-0', attributes: { roots: attribute } }],
    });
  const tryRule = (deviceSelector: JsonObject): Promise<Replies> =>
    tryCreate('devicetaintrules', { deviceSelector, taint: { key: 'broken', effect: 'NoSchedule' } });

  test('an attribute can be a list', async () => {
    const { before, after } = await trySlice({ ints: [1, 2] });
    expect(before.status).toBe(422);
    expect(after.status).toBe(201);
    expect(field((await trySlice({ versions: ['1'] })).after, 'message')).toContain('versions[0]: Invalid');
    expect(field((await trySlice({ bools: Array(49).fill(true) })).after, 'message')).toContain('must not exceed 48');
  });

  test('a selector can call includes()', async () => {
    const expression = "device.attributes['gpu.example.com'].roots.includes(1)";
    const { before, after } = await tryCreate('deviceclasses', { selectors: [{ cel: { expression } }] });
    expect(before.status).toBe(422);
    expect(after.status).toBe(201);
  });

  test('a DeviceTaintRule selects every device with `all`', async () => {
    expect((await tryRule({ all: true })).after.status).toBe(201);
    expect(field((await tryRule({ all: true, pool: 'a' })).after, 'message')).toContain('pool: Forbidden');
    expect(field((await tryRule({ all: false })).after, 'message')).toContain('all: Invalid');
    const { before, after } = await tryRule({});
    expect(before.headers['warning']).toBeUndefined();
    expect(after.headers['warning']).toContain('matches every device');
  });
});
