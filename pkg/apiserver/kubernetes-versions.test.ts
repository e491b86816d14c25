import { encodeObject } from '../api/codec/codec.ts';
import { at } from '../api/behavior.ts';
import { Features } from '../api/features/features.ts';
import type { JsonObject, JsonValue } from '../base/json.ts';
import { storedAt } from './contracts/stored-resources.ts';
import { TestServer, type Reply } from './testdata/api-server.ts';

const enabledVersions = new Set(['certificates.k8s.io/v1beta1', 'networking.k8s.io/v1beta1', 'storage.k8s.io/v1beta1']);
const older = new TestServer();
const newer = new TestServer();

beforeAll(async () => {
  await older.start({ enabledVersions, features: new Features('1.36') });
  await newer.start({ enabledVersions, features: new Features('1.37') });
});
afterAll(() => Promise.all([older.end(), newer.end()]));

const field = ({ body }: Reply, ...path: readonly (string | number)[]): JsonValue | undefined =>
  at(body as JsonObject, ...path);

/** Sends a request to both servers: 1.36 first. */
const both = (...request: Parameters<TestServer['send']>): Promise<[Reply, Reply]> =>
  Promise.all([older.send(...request), newer.send(...request)]);

const statuses = async (path: string): Promise<readonly number[]> =>
  (await both('GET', path)).map(({ status }) => status);

test.each([
  ['/apis/certificates.k8s.io/v1/clustertrustbundles', 404, 200],
  ['/apis/certificates.k8s.io/v1/podcertificaterequests', 404, 200],
  ['/apis/resource.k8s.io/v1/devicetaintrules', 404, 200],
  ['/apis/storagemigration.k8s.io/v1/storageversionmigrations', 404, 200],
  ['/apis/apiregistration.k8s.io/v1/apiservices/v1.storagemigration.k8s.io', 404, 200],
  ['/openapi/v3/apis/storagemigration.k8s.io/v1', 404, 200],
  ['/apis/networking.k8s.io/v1beta1/ipaddresses', 200, 404],
  ['/apis/storage.k8s.io/v1beta1', 200, 404],
  ['/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.storage.k8s.io', 200, 404],
])('GET %s returns %d in 1.36 and %d in 1.37', async (path, ...expected) => {
  expect(await statuses(path)).toEqual(expected);
});

test('/version and /statusz report the version', async () => {
  expect((await both('GET', '/version')).map(({ body }) => body)).toMatchObject([
    { minor: '36', emulationMinor: '36', minCompatibilityMinor: '35', gitVersion: 'v1.36.2' },
    { minor: '37', emulationMinor: '37', minCompatibilityMinor: '36', gitVersion: 'v1.37.0' },
  ]);
  expect((await newer.send('GET', '/statusz')).text).toContain('Binary version: 1.37.0\nEmulation version: 1.37\n');
});

test('a beta API is deprecated from the version that has its replacement', async () => {
  const replies = await both('GET', '/apis/certificates.k8s.io/v1beta1/clustertrustbundles');
  expect(replies.map(({ headers }) => headers['warning'])).toEqual([
    undefined,
    '299 - "certificates.k8s.io/v1beta1 ClusterTrustBundle is deprecated in v1.37+, unavailable in v1.40+; use certificates.k8s.io/v1 ClusterTrustBundle"',
  ]);
});

describe('a field of an alpha feature of 1.37', () => {
  const path = '/apis/batch/v1/namespaces/default/jobs';
  const job = (name: string): JsonObject => ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name },
    spec: {
      scheduling: { schedulingPolicy: { gang: { minCount: 2 } } },
      template: {
        spec: {
          restartPolicy: 'Never',
          containers: [{ name: 'c', image: 'busybox' }],
          volumes: [{ name: 'v', emptyDir: { mode: 0o700 } }],
        },
      },
    },
  });
  const expectDropped = (reply: Reply): void => {
    expect([reply.status, reply.headers['warning']]).toEqual([201, undefined]);
    expect(field(reply, 'spec', 'scheduling')).toBeUndefined();
    expect(field(reply, 'spec', 'template', 'spec', 'volumes', 0, 'emptyDir')).toEqual({});
  };

  test('is unknown in 1.36 and dropped in 1.37', async () => {
    const [old, current] = await both('POST', `${path}?fieldValidation=Strict`, { body: job('json') });
    expect(field(old, 'message')).toContain(
      'unknown field "spec.scheduling", unknown field "spec.template.spec.volumes[0].emptyDir.mode"',
    );
    expectDropped(current);
  });

  test('can be applied only in 1.37', async () => {
    const headers = { 'content-type': 'application/apply-patch+yaml' };
    const [old, current] = await both('PATCH', `${path}/applied?fieldManager=test`, { body: job('applied'), headers });
    expect(field(old, 'message')).toContain('field not declared in schema');
    expectDropped(current);
  });

  test('is skipped silently in protobuf', async () => {
    const bytes = encodeObject(job('binary'));
    const headers = { 'content-type': 'application/vnd.kubernetes.protobuf' };
    for (const reply of await both('POST', `${path}?fieldValidation=Strict`, { body: bytes, headers }))
      expectDropped(reply);
  });

  test('is in the OpenAPI document of 1.37 only', async () => {
    const [old, current] = await both('GET', '/openapi/v3/apis/batch/v1');
    const scheduling = ['components', 'schemas', 'io.k8s.api.batch.v1.JobSpec', 'properties', 'scheduling'];
    expect([field(old, 'info', 'version'), field(old, ...scheduling)]).toEqual(['v1.36.2', undefined]);
    expect([field(current, 'info', 'version'), field(current, ...scheduling)]).toEqual(['v1.37.0', expect.any(Object)]);
    const [oldIndex, index] = await both('GET', '/openapi/v3');
    expect(field(oldIndex, 'paths', 'apis/batch/v1')).not.toEqual(field(index, 'paths', 'apis/batch/v1'));
  });
});

test('a field of a feature that is on in 1.37 is kept only there', async () => {
  const body = { metadata: { name: 'n' }, status: { nodeInfo: { runningInUserNamespace: true } } };
  const replies = await both('POST', '/api/v1/nodes', { body });
  expect(replies.map((reply) => field(reply, 'status', 'nodeInfo', 'runningInUserNamespace'))).toEqual([
    undefined,
    true,
  ]);
});

test('each version stores a kind in its own storage version, and reads the other', async () => {
  const path = '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings';
  const resource = storedAt('admissionregistration.k8s.io', 'mutatingadmissionpolicybindings');
  await both('POST', path, { body: { metadata: { name: 'b' }, spec: { policyName: 'p' } } });
  const stored = async (server: TestServer): Promise<JsonObject> =>
    (await server.storage.get(resource, { namespace: '', name: 'b' }))?.object ?? {};
  const [beta, stable] = [await stored(older), await stored(newer)];
  expect([beta, stable].map(({ apiVersion }) => apiVersion)).toEqual([
    'admissionregistration.k8s.io/v1beta1',
    'admissionregistration.k8s.io/v1',
  ]);
  for (const [server, object] of [
    [older, stable],
    [newer, beta],
  ] as const) {
    const metadata = { name: 'copy', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z' };
    await server.storage.create(resource, { namespace: '', name: 'copy' }, { ...object, metadata });
    const headers = { 'content-type': 'application/merge-patch+json' };
    const patched = await server.send('PATCH', `${path}/copy`, { body: { metadata: { labels: { a: 'b' } } }, headers });
    expect(patched.body).toMatchObject({ apiVersion: 'admissionregistration.k8s.io/v1', spec: { policyName: 'p' } });
    expect(field(await server.send('GET', path), 'items')).toHaveLength(2);
  }
});
