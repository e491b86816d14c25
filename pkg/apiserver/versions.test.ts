/** Requests whose result depends on the Kubernetes version. Each expectation lists 1.36, then 1.37. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { createInterface } from 'node:readline';
import { createGunzip } from 'node:zlib';
import { at } from '../api/behavior.ts';
import { Features } from '../api/features/features.ts';
import type { JsonObject } from '../base/json.ts';
import { storedAt } from './contracts/stored-resources.ts';
import { TestServer, type Reply } from './testdata/api-server.ts';
import { HttpsPeer } from './testdata/https-peer.ts';

const [older, newer] = [new TestServer(), new TestServer()];
let peer: HttpsPeer;
const inBoth = <T>(run: (server: TestServer) => Promise<T>): Promise<T[]> => Promise.all([older, newer].map(run));
const post = (server: TestServer, path: string, body: object): Promise<Reply> => server.send('POST', path, { body });

const registration = '/apis/admissionregistration.k8s.io/v1';
const head = (kind: string, name: string): JsonObject => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind,
  metadata: { name },
});
const rule = (group: string, resource: string): JsonObject => ({
  operations: ['CREATE'],
  apiGroups: [group],
  apiVersions: ['v1'],
  resources: [resource],
});
/** The peer's CA is not trusted, so the webhook fails every request that reaches it. */
const webhooks = (name: string, ...rules: readonly JsonObject[]): JsonObject => ({
  ...head('ValidatingWebhookConfiguration', name),
  webhooks: [
    {
      name: 'failing.example.com',
      clientConfig: { url: peer.url },
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      rules,
    },
  ],
});
const policy = (name: string, expression: string, ...resourceRules: readonly JsonObject[]): JsonObject => ({
  ...head('ValidatingAdmissionPolicy', name),
  spec: { matchConstraints: { resourceRules }, validations: [{ expression }] },
});
const binding = (name: string): JsonObject => ({
  ...head('ValidatingAdmissionPolicyBinding', name),
  spec: { policyName: name, validationActions: ['Deny'] },
});

beforeAll(async () => {
  peer = await HttpsPeer.start();
  const guard = 'guard.static.k8s.io';
  const guarded = rule('admissionregistration.k8s.io', 'validatingadmissionpolicybindings');
  const plugin = (name: string, kind: string, staticManifestsDir: string): object => ({
    name,
    configuration: { apiVersion: 'apiserver.config.k8s.io/v1', kind, staticManifestsDir },
  });
  const plugins = [
    plugin('ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyConfiguration', '/policies'),
    plugin('ValidatingAdmissionWebhook', 'WebhookAdmissionConfiguration', '/hooks'),
  ];
  newer.files
    .set(
      '/config',
      JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }),
    )
    .set('/policies/a.json', JSON.stringify(policy(guard, "object.metadata.name != 'guarded'", guarded)))
    .set('/policies/b.json', JSON.stringify(binding(guard)))
    .set('/hooks/a.json', JSON.stringify(webhooks(guard, rule('', 'podtemplates'))));
  const admission = { enabled: [], disabled: ['ServiceAccount'], configFile: '/config' };
  await Promise.all([
    older.start({ features: new Features('1.36') }),
    newer.start({ features: new Features('1.37'), admission }),
  ]);
});
afterAll(async () => {
  await inBoth((server) => server.end());
  await peer.stop();
});

describe('admission', () => {
  const reviews = rule('authentication.k8s.io', 'tokenreviews');
  const review = (server: TestServer): Promise<Reply> =>
    post(server, '/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token: 'a' } });
  const waitForRejection = (server: TestServer, resource: string): Promise<void> =>
    server.until(async () => {
      const path = `/api/v1/namespaces/default/${resource}?dryRun=All`;
      return (await post(server, path, { metadata: { name: 'a' } })).status !== 201;
    });

  test('webhooks skip reviews, and a rule that names one gets a warning', async () => {
    const results = await inBoth(async (server) => {
      const path = `${registration}/validatingwebhookconfigurations`;
      const { headers } = await post(server, path, webhooks('reviews', reviews, rule('', 'limitranges')));
      await waitForRejection(server, 'limitranges');
      const { status } = await review(server);
      await server.send('DELETE', `${path}/reviews`);
      await server.until(async () => (await review(server)).status === 201);
      return [status, headers.warning];
    });
    expect(results).toEqual([
      [500, undefined],
      [
        201,
        '299 - "webhooks[0].rules[0]: tokenreviews.authentication.k8s.io is excluded from admission webhooks; this rule will have no effect"',
      ],
    ]);
  });

  test('policies skip reviews in both versions', async () => {
    const statuses = await inBoth(async (server) => {
      const denyAll = policy('all', 'false', reviews, rule('', 'resourcequotas'));
      await post(server, `${registration}/validatingadmissionpolicies`, denyAll);
      await post(server, `${registration}/validatingadmissionpolicybindings`, binding('all'));
      await waitForRejection(server, 'resourcequotas');
      return (await review(server)).status;
    });
    expect(statuses).toEqual([201, 201]);
  });

  test('an object that outlives its namespace can be updated', async () => {
    const statuses = await inBoth(async (server) => {
      const key = { namespace: 'gone', name: 'a' };
      const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: key };
      const metadata = { ...key, uid: 'a', creationTimestamp: '2026-01-01T00:00:00Z' };
      await server.storage.create(storedAt('', 'configmaps'), key, { ...body, metadata });
      const put = (name: string): Promise<Reply> =>
        server.send('PATCH', `/api/v1/namespaces/gone/configmaps/${name}?fieldManager=a`, {
          body: { ...body, metadata: { name }, data: { a: 'b' } },
          headers: { 'content-type': 'application/apply-patch+yaml' },
        });
      return [(await put('a')).status, (await put('new')).status];
    });
    expect(statuses).toEqual([
      [404, 404],
      [200, 404],
    ]);
  });

  test.each([
    ['latest', [403, 201]],
    ['v1.37', [403, 201]],
    ['v1.36', [403, 403]],
  ])('Pod Security %s and the sysctls of 1.37', async (version, expected) => {
    const name = version.replace('.', '-');
    const labels = {
      'pod-security.kubernetes.io/enforce': 'baseline',
      'pod-security.kubernetes.io/enforce-version': version,
    };
    const sysctls = ['tcp_slow_start_after_idle', 'tcp_notsent_lowat'].map((each) => ({
      name: `net.ipv4.${each}`,
      value: '0',
    }));
    const spec = { containers: [{ name: 'c', image: 'i' }], securityContext: { sysctls } };
    const statuses = await inBoth(async (server) => {
      await post(server, '/api/v1/namespaces', { metadata: { name, labels } });
      return (await post(server, `/api/v1/namespaces/${name}/pods`, { metadata: { name }, spec })).status;
    });
    expect(statuses).toEqual(expected);
  });

  test('the suffix of static manifests is reserved', async () => {
    const path = `${registration}/validatingadmissionpolicybindings?dryRun=All`;
    const replies = await inBoth((server) => post(server, path, binding('a.static.k8s.io')));
    expect(replies.map(({ status, headers }) => [status, headers.warning !== undefined])).toEqual([
      [201, true],
      [422, false],
    ]);
  });

  test('manifests configure webhooks and policies, which also apply to admission objects', async () => {
    const bound = await post(newer, `${registration}/validatingadmissionpolicybindings`, binding('guarded'));
    expect(bound.text).toContain("ValidatingAdmissionPolicy 'guard.static.k8s.io' with binding");
    const template = { metadata: { name: 'a' }, template: { spec: { containers: [{ name: 'c', image: 'i' }] } } };
    expect((await post(newer, '/api/v1/namespaces/default/podtemplates', template)).text).toContain(
      'failed calling webhook',
    );
    expect((await newer.send('GET', `${registration}/validatingadmissionpolicies`)).text).not.toContain('guard');
    expect((await newer.send('GET', '/metrics')).text).toMatch(
      /automatic_reloads_total\{.*"ValidatingAdmissionPolicy".* 1$/m,
    );
  });
});

test.each([
  [{ target: { name: 'Bad_Node' } }, /^target.name: Invalid value: "Bad_Node": a lowercase RFC 1123 subdomain/],
  [{ metadata: { name: 'a', labels: { a: '-' } } }, /^metadata.labels: Invalid value: "-"/],
])('a binding is validated: %j', async (more, message) => {
  const body = { metadata: { name: 'a' }, target: { name: 'node' }, ...more };
  const replies = await inBoth((server) => post(server, '/api/v1/namespaces/default/pods/a/binding', body));
  expect(replies.map((reply) => reply.body['message'])).toEqual(['pods "a" not found', expect.stringMatching(message)]);
});

test('an eviction cannot ignore read errors in either version', async () => {
  const deleteOptions = { ignoreStoreReadErrorWithClusterBreakingPotential: true };
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'a' }, deleteOptions };
  const replies = await inBoth((server) => post(server, '/api/v1/namespaces/default/pods/a/eviction', body));
  expect(replies.map(({ status }) => status)).toEqual([422, 422]);
});

describe('CRDs', () => {
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const definition = (plural: string, schema: object): object => ({
    metadata: { name: `${plural}.example.com` },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural, kind: plural.toUpperCase(), shortNames: [`${plural}1`, `${plural}2`] },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', ...schema } } },
      ],
    },
  });
  const set = (items: object): object => ({ type: 'array', 'x-kubernetes-list-type': 'set', maxItems: 9, items });

  test('have more columns', async () => {
    const rows = await inBoth(async (server) => {
      await post(server, definitions, definition('rows', {}));
      await server.until(async () => (await server.send('GET', '/apis/example.com/v1/rows')).status === 200);
      const headers = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };
      const read = async (): Promise<string> => (await server.send('GET', `${definitions}/rows.example.com`)).text;
      await server.until(async () => (await read()).includes('InitialNamesAccepted'));
      const { body } = await server.send('GET', `${definitions}/rows.example.com`, { headers });
      return at(body as JsonObject, 'rows', 0, 'cells');
    });
    const created: unknown = expect.stringMatching(/^\d{4}-.*Z$/);
    expect(rows).toEqual([
      ['rows.example.com', created],
      ['rows.example.com', 'Cluster', 'v1(storage)', created, 'example.com', 'ROWS', 'rows1,rows2', true],
    ]);
  });

  test('get a warning for a set of objects', async () => {
    const body = definition('a', { properties: { a: set({ type: 'object', 'x-kubernetes-map-type': 'atomic' }) } });
    const replies = await inBoth((server) => post(server, `${definitions}?dryRun=All`, body));
    expect(replies.map(({ headers }) => headers.warning)).toEqual([
      undefined,
      '299 - "x-kubernetes-list-type: set for items of type \\"object\\" is not supported by server-side apply or CEL validation rules"',
    ]);
  });

  test('estimate the cost of a rule with the longest possible name', async () => {
    const validations = [{ rule: 'self.metadata.name.contains(self.metadata.generateName)' }];
    const body = definition('a', { 'x-kubernetes-validations': validations });
    const replies = await inBoth((server) => post(server, `${definitions}?dryRun=All`, body));
    expect(replies.map(({ status }) => status)).toEqual([422, 201]);
  });

  test('do not treat a list with duplicates as equal to a set', async () => {
    const a = { ...set({ type: 'integer' }), 'x-kubernetes-validations': [{ rule: 'self != [1, 1]' }] };
    const statuses = await inBoth(async (server) => {
      await post(server, definitions, definition('sets', { properties: { a } }));
      await server.until(async () => (await server.send('GET', '/apis/example.com/v1/sets')).status === 200);
      const body = { apiVersion: 'example.com/v1', kind: 'SETS', metadata: { name: 'a' }, a: [1, 2] };
      return (await post(server, '/apis/example.com/v1/sets', body)).status;
    });
    expect(statuses).toEqual([422, 201]);
  });
});

describe('watches', () => {
  const maps = '/api/v1/namespaces/kube-public/configmaps';
  const watchList = 'sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';
  async function watch(server: TestServer, query: string, encoding = 'gzip'): Promise<IncomingMessage> {
    const { port, ca, admin } = server;
    const request = get(`https://127.0.0.1:${String(port)}${maps}?watch=true&${query}`, {
      ca: ca.certPem,
      cert: admin.certPem,
      key: admin.keyPem,
      agent: false,
      headers: { 'accept-encoding': encoding },
    });
    return ((await once(request, 'response')) as [IncomingMessage])[0];
  }

  test.each([
    [watchList, 'gzip', [undefined, 'gzip']],
    [watchList, 'identity', [undefined, undefined]],
    ['', 'gzip', [undefined, undefined]],
  ])('with "%s" and Accept-Encoding %s have the encodings %j', async (query, encoding, expected) => {
    const responses = await inBoth((server) => watch(server, query, encoding));
    expect(responses.map((response) => response.destroy().headers['content-encoding'])).toEqual(expected);
  });

  test('deliver each compressed event at once and in order', async () => {
    const create = (name: string, bytes: number): Promise<Reply> =>
      post(newer, maps, { metadata: { name, labels: { a: 'b' } }, data: { a: 'x'.repeat(bytes) } });
    await Promise.all([create('a', 100_000), create('b', 1), create('c', 100_000)]);
    const response = await watch(newer, `${watchList}&labelSelector=a`);
    const seen: unknown[] = [];
    for await (const line of createInterface(response.pipe(createGunzip()))) {
      const event = JSON.parse(line) as JsonObject;
      if (seen.push(at(event, 'object', 'metadata', 'name') ?? event['type']) === 5) break;
      if (event['type'] === 'BOOKMARK') await create('d', 1);
    }
    response.destroy();
    expect(seen).toEqual(['a', 'b', 'c', 'BOOKMARK', 'd']);
  });
});

test.each([
  ['/a?', [404, 404]],
  ['/a?gracePeriodSeconds=0&', [404, 422]],
  ['?', [200, 422]],
])('DELETE secrets%s with the option to ignore read errors', async (path, expected) => {
  const url = `/api/v1/namespaces/default/secrets${path}ignoreStoreReadErrorWithClusterBreakingPotential=true`;
  expect(await inBoth(async (server) => (await server.send('DELETE', url)).status)).toEqual(expected);
});

describe('error messages', () => {
  const patch = async (server: TestServer, path: string, body: unknown, type = 'merge-patch+json'): Promise<unknown> =>
    (await server.send('PATCH', `${path}?fieldManager=a`, { body, headers: { 'content-type': `application/${type}` } }))
      .body['message'];
  const containing = (...texts: readonly string[]): readonly unknown[] =>
    texts.map((text): unknown => expect.stringContaining(text));

  test.each([
    ['modified', 'b'],
    ['cleared', null],
  ])('a providerID that is %s', async (name, providerID) => {
    const messages = await inBoth(async (server) => {
      await post(server, '/api/v1/nodes', { metadata: { name }, spec: { providerID: 'a' } });
      return patch(server, `/api/v1/nodes/${name}`, { spec: { providerID } });
    });
    expect(messages).toEqual(
      containing('Forbidden: node updates may not', `Invalid value: null: field cannot be ${name} once set`),
    );
  });

  test('a changed roleRef', async () => {
    const path = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/cluster-admin';
    expect(await inBoth((server) => patch(server, path, { roleRef: { name: 'view' } }))).toEqual(
      containing('cannot change roleRef', 'field is immutable'),
    );
  });

  test('an access review without attributes', async () => {
    const path = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
    expect(await inBoth(async (server) => (await post(server, path, { spec: {} })).text)).toEqual(
      containing('spec.resourceAttributes: Invalid value: null', 'spec: Invalid value: null: exactly one of'),
    );
  });

  test.each([
    ['merge-patch+json', '{', 'error decoding patch', 'invalid JSON patch'],
    ['apply-patch+yaml', 'a: [', 'error decoding YAML: error converting', 'error encoding patch: yaml: '],
    ['apply-patch+yaml', '[]', 'error decoding YAML: error unmarshaling', 'error decoding patch: error unmarshaling'],
  ])('a malformed %s: %s', async (type, body, ...expected) => {
    expect(await inBoth((server) => patch(server, '/api/v1/namespaces/default', body, type))).toEqual(
      containing(...expected),
    );
  });

  test('an eviction with a negative budget', async () => {
    const namespace = 'namespaces/kube-system';
    const budgets = `/apis/policy/v1/${namespace}/poddisruptionbudgets`;
    const metadata = { name: 'a' };
    const causes = await inBoth(async (server) => {
      await post(server, `/api/v1/${namespace}/pods`, { metadata, spec: { containers: [{ name: 'c', image: 'i' }] } });
      const conditions = [{ type: 'Ready', status: 'True' }];
      await patch(server, `/api/v1/${namespace}/pods/a/status`, { status: { phase: 'Running', conditions } });
      await post(server, budgets, { metadata, spec: { selector: {} } });
      // Validation rejects such a status.
      const key = { namespace: 'kube-system', name: 'a' };
      await server.storage.update(storedAt('policy', 'poddisruptionbudgets'), key, (current) => ({
        ...current?.object,
        status: { observedGeneration: 1, disruptionsAllowed: -1 },
      }));
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata };
      const { status, body } = await post(server, `/api/v1/${namespace}/pods/a/eviction`, eviction);
      return [status, at(body as JsonObject, 'details', 'causes', 0, 'reason')];
    });
    expect(causes).toEqual([
      [403, undefined],
      [403, 'DisruptionBudget'],
    ]);
  });
});

test('an update that adds a list item without its key keeps the managed fields from 1.37', async () => {
  const accounts = '/api/v1/namespaces/default/serviceaccounts';
  const metadata = { name: 'tracked', labels: { app: 'web' } };
  const managers = await inBoth(async (server) => {
    await post(server, `${accounts}?fieldManager=creator`, { metadata });
    const body = { metadata, secrets: [{ namespace: 'default' }] };
    const updated = await server.send('PUT', `${accounts}/tracked?fieldManager=updater`, { body });
    expect(updated.status).toBe(200);
    return at(updated.body as JsonObject, 'metadata', 'managedFields');
  });
  expect(managers).toEqual([undefined, [expect.objectContaining({ manager: 'creator' })]]);
});
