import { startLiveServer, type LiveServer, type Reply } from './custom/testdata/live-server.ts';

/** Requests that Coxswain once answered differently. The expected values are those of kube-apiserver 1.34.3. */

let server: LiveServer;
const core = '/api/v1/namespaces/n';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const things = '/apis/example.org/v1/things';
const containers = [{ name: 'c', image: 'a' }];
const template = { metadata: { labels: { a: 'b' } }, spec: { containers } };
const selector = { matchLabels: { a: 'b' } };

const post = (url: string, body: object): Promise<Reply> => server.send('POST', url, { body });
const patch = (type: string, url: string, body: object): Promise<Reply> =>
  server.send('PATCH', url, { body: JSON.stringify(body), headers: { 'content-type': `application/${type}` } });
const merge = (url: string, body: object): Promise<Reply> => patch('merge-patch+json', url, body);
const apply = (url: string, query: string, body: object): Promise<Reply> =>
  patch('apply-patch+yaml', `${url}?fieldManager=${query}`, body);
const applyThing = (name: string, query: string, spec: object): Promise<Reply> =>
  apply(`${things}/${name}`, query, { apiVersion: 'example.org/v1', kind: 'Thing', metadata: { name }, spec });

const definition = (plural: string, kind: string, properties: object): object => ({
  metadata: { name: `${plural}.example.org` },
  spec: {
    group: 'example.org',
    scope: 'Cluster',
    names: { plural, kind },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: 'object', properties } },
      },
    ],
  },
});
const statusOfSchema = async (spec: object): Promise<number> =>
  (await post(`${crds}?dryRun=All`, definition('others', 'Other', { spec }))).status;

beforeAll(async () => {
  server = await startLiveServer();
  await post('/api/v1/namespaces', { metadata: { name: 'n' } });
  const properties = {
    values: { 'x-kubernetes-preserve-unknown-fields': true },
    labels: { type: 'object', additionalProperties: { type: 'string' } },
    size: { type: 'integer' },
    limit: { type: 'integer', nullable: true },
    port: { 'x-kubernetes-int-or-string': true },
    empty: { type: 'object' },
  };
  const status = { type: 'object', default: { phase: 'Pending' }, properties: { phase: { type: 'string' } } };
  await post(crds, definition('things', 'Thing', { spec: { type: 'object', properties }, status }));
  await server.until(things, (reply) => reply.status === 200);
});

afterAll(() => server.stop());

describe('server-side apply', () => {
  test('merges the keys of a field without a type', async () => {
    await applyThing('untyped', 'first', { values: { image: 'web' } });
    const { body } = await applyThing('untyped', 'second', { values: { replicas: 3 } });
    expect(body['spec']).toEqual({ values: { image: 'web', replicas: 3 } });
  });

  test('keeps the binding of a PersistentVolume, whose claimRef overrides an atomic type', async () => {
    const url = '/api/v1/persistentvolumes/bound';
    const claimRef = { namespace: 'n', name: 'data' };
    const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/a' }, claimRef };
    const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'bound' }, spec };
    await apply(url, 'user', volume);
    await merge(url, { spec: { claimRef: { uid: 'claim' } } });
    expect((await apply(url, 'user', volume)).body).toMatchObject({ spec: { claimRef: { uid: 'claim' } } });
  });

  test.each([{ labels: null }, { size: null }, { port: { x: 1 } }])('rejects %j in a custom resource', async (spec) => {
    expect((await applyThing('invalid', 'user', spec)).status).toBe(422);
  });

  test('can remove the last key of a map', async () => {
    await applyThing('emptied', 'user', { labels: { a: 'b' }, size: 1 });
    expect((await applyThing('emptied', 'user', { size: 1 })).body['spec']).toEqual({ size: 1 });
  });

  test('prunes the fields of an object without properties', async () => {
    expect((await applyThing('pruned', 'user', { empty: { a: 1 } })).body['spec']).toEqual({ empty: {} });
  });
});

describe('custom resources', () => {
  test('a dry run has the default status', async () => {
    expect((await applyThing('dry', 'user&dryRun=All', {})).body['status']).toEqual({ phase: 'Pending' });
  });

  test('removing a nullable null increases the generation', async () => {
    await applyThing('nullable', 'user', { limit: null });
    const { body } = await merge(`${things}/nullable`, { spec: { limit: null } });
    expect(body).toMatchObject({ metadata: { generation: 2 } });
  });

  test('additionalProperties must be a boolean or a schema', async () => {
    expect(await statusOfSchema({ type: 'object', additionalProperties: 'string' })).toBe(400);
  });

  test.each([
    ["'not allowed: ' + strings.quote(self)", 201],
    ["strings.quote('%s'.format([self]))", 422],
  ])('the cost of the message %s gives %i', async (messageExpression, status) => {
    const rules = [{ rule: "self != 'a'", messageExpression }];
    expect(await statusOfSchema({ type: 'string', maxLength: 40, 'x-kubernetes-validations': rules })).toBe(status);
  });
});

describe('built-in kinds', () => {
  test("a CronJob's pod failure policy gets its defaults", async () => {
    const rules = [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }];
    const spec = { podFailurePolicy: { rules }, template: { spec: { restartPolicy: 'Never', containers } } };
    const cronJob = { metadata: { name: 'c' }, spec: { schedule: '@daily', jobTemplate: { spec } } };
    expect((await post('/apis/batch/v1/namespaces/n/cronjobs', cronJob)).text).toContain('"status":"True"');
  });

  test('all metadata of a claim template is immutable', async () => {
    const sets = '/apis/apps/v1/namespaces/n/statefulsets';
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
    await post(sets, { metadata: { name: 's' }, spec: { selector, template, volumeClaimTemplates } });
    const changed = [{ metadata: { name: 'data', ownerReferences: [{ name: 'a' }] }, spec }];
    expect((await merge(`${sets}/s`, { spec: { volumeClaimTemplates: changed } })).status).toBe(422);
  });

  test('finalize validates the metadata', async () => {
    const body = { metadata: { name: 'n', labels: { 'a b': 'c' } }, spec: { finalizers: ['kubernetes'] } };
    expect((await server.send('PUT', `${core}/finalize`, { body })).status).toBe(422);
  });

  test("Go's zero time in a template starts no rollout", async () => {
    const sets = '/apis/apps/v1/namespaces/n/daemonsets';
    await post(sets, { metadata: { name: 'd' }, spec: { selector, template } });
    const metadata = { creationTimestamp: '0001-01-01T00:00:00Z' };
    const { body } = await merge(`${sets}/d`, { spec: { template: { metadata } } });
    expect(body).toMatchObject({ metadata: { generation: 1 } });
  });

  test.each(['a', '0'])('a create ignores the resourceVersion %s', async (resourceVersion) => {
    const { body } = await post(`${core}/configmaps`, { metadata: { name: `v${resourceVersion}`, resourceVersion } });
    expect(body).toMatchObject({ metadata: { resourceVersion: expect.stringMatching(/^[1-9]\d*$/) } });
  });

  test('no manager owns the metadata that a create clears', async () => {
    const reply = await post(`${core}/configmaps`, { metadata: { name: 'cleared', deletionGracePeriodSeconds: 2 } });
    expect(reply.status).toBe(201);
    expect(reply.text).not.toContain('deletionGracePeriodSeconds');
  });
});
