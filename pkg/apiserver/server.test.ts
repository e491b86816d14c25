import { connect as connectHttp2 } from 'node:http2';
import { WebSocket } from 'ws';
import { defaultGitVersion, defaultKubernetesVersion } from '../base/kubernetes-version.ts';
import { TestServer, type SendOptions, type Reply } from './testdata/api-server.ts';
import { recordedFacts } from '../base/testing/recorded.ts';

const server = new TestServer();
/** An administrator's client credentials. */
let client: { readonly ca: string; readonly cert: string; readonly key: string };

function send(method: string, url: string, options: SendOptions = {}, credentials = true): Promise<Reply> {
  return server.send(method, url, { ...options, admin: credentials });
}

beforeAll(async () => {
  await server.start({ flags: { 'authorization-mode': '[Node,RBAC]', 'allow-privileged': 'true' } });
  client = { ca: server.ca.certPem, cert: server.admin.certPem, key: server.admin.keyPem };
  expect((await send('POST', '/api/v1/namespaces', { body: { metadata: { name: 'facts' } } })).status).toBe(201);
});

afterAll(() => server.end());

const maps = '/api/v1/namespaces/facts/configmaps';

test.each([
  ['api.example.com', /^api\.example\.com:\d+$/],
  ['api.example.com:443', /^api\.example\.com:443$/],
])('discovery names the external host %s', async (externalHost, address) => {
  const named = await new TestServer().start({ externalHost });
  const { body } = await named.send('GET', '/api').finally(() => named.end());
  expect(body['serverAddressByClientCIDRs']).toMatchObject([{ serverAddress: expect.stringMatching(address) }]);
});

test('an object is created, read, updated and deleted', async () => {
  const made = await send('POST', maps, { body: { metadata: { name: 'a' }, data: { k: '1' } } });
  expect(made).toMatchObject({
    status: 201,
    body: { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a', namespace: 'facts' }, data: { k: '1' } },
  });
  expect(made.headers['audit-id']).toMatch(/^[-0-9a-f]{36}$/);
  expect(made.headers['x-kubernetes-pf-flowschema-uid']).toMatch(/^[-0-9a-f]{36}$/);
  const version = (made.body['metadata'] as { readonly resourceVersion: string }).resourceVersion;
  expect(
    (await send('PUT', `${maps}/a`, { body: { metadata: { name: 'a', resourceVersion: version }, data: { k: '2' } } }))
      .status,
  ).toBe(200);
  const stale = await send('PUT', `${maps}/a`, {
    body: { metadata: { name: 'a', resourceVersion: version }, data: { k: '3' } },
  });
  expect(stale).toMatchObject({
    status: 409,
    body: {
      message:
        'Operation cannot be fulfilled on configmaps "a": the object has been modified; please apply your changes to the latest version and try again',
    },
  });
  const same = await send('PATCH', `${maps}/a`, {
    body: { data: { k: '2' } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect((same.body['metadata'] as { readonly resourceVersion: string }).resourceVersion).not.toBe(version);
  expect(await send('DELETE', `${maps}/a`)).toMatchObject({
    status: 200,
    body: { status: 'Success', details: { name: 'a', kind: 'configmaps' } },
  });
  expect((await send('GET', `${maps}/a`)).status).toBe(404);
});

test('server-side apply creates, shares, and does not change fields of other owners', async () => {
  const apply = (manager: string, value: string): Promise<Reply> =>
    send('PATCH', `${maps}/applied?fieldManager=${manager}`, {
      body: `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: applied\ndata:\n  k: ${value}\n`,
      headers: { 'content-type': 'application/apply-patch+yaml' },
    });
  const created = await apply('m1', 'one');
  expect(created).toMatchObject({
    status: 201,
    body: {
      data: { k: 'one' },
      metadata: { managedFields: [{ manager: 'm1', operation: 'Apply', fieldsV1: { 'f:data': { 'f:k': {} } } }] },
    },
  });
  const versionOf = (reply: Reply): unknown =>
    (reply.body['metadata'] as { readonly resourceVersion: string }).resourceVersion;
  expect(versionOf(await apply('m1', 'one'))).toBe(versionOf(created));
  expect(await apply('m2', 'two')).toMatchObject({
    status: 409,
    body: { message: 'Apply failed with 1 conflict: conflict with "m1": .data.k' },
  });
  const patched = await send('PATCH', `${maps}/applied`, {
    body: { data: { k: 'three' } },
    headers: { 'content-type': 'application/merge-patch+json', 'user-agent': 'kubectl/v1' },
  });
  expect(patched.body).toMatchObject({
    metadata: { managedFields: [{ manager: 'kubectl', operation: 'Update', fieldsV1: { 'f:data': { 'f:k': {} } } }] },
  });
});

test('a patch may use another version of the kind', async () => {
  const url = '/apis/autoscaling/v2/namespaces/facts/horizontalpodautoscalers';
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' }, maxReplicas: 3 };
  expect((await send('POST', url, { body: { metadata: { name: 'moved' }, spec } })).status).toBe(201);
  const merge = { 'content-type': 'application/merge-patch+json' };
  const moved = await send('PATCH', `${url}/moved`, {
    headers: merge,
    body: { apiVersion: 'autoscaling/v1', spec: { metrics: null, targetCPUUtilizationPercentage: 33 } },
  });
  expect([moved.status, moved.body]).toMatchObject([
    200,
    {
      apiVersion: 'autoscaling/v2',
      spec: { maxReplicas: 3, metrics: [{ resource: { name: 'cpu', target: { averageUtilization: 33 } } }] },
    },
  ]);
  expect(
    (await send('PATCH', `${url}/moved`, { headers: merge, body: { apiVersion: 'autoscaling/v9' } })).text,
  ).toContain('no kind \\"HorizontalPodAutoscaler\\" is registered for version \\"autoscaling/v9\\"');
});

test('versions that are no longer served are still known', async () => {
  const rejected = async (path: string, apiVersion: string, kind: string): Promise<unknown> =>
    (await send('POST', path, { body: { apiVersion, kind, metadata: { name: 'old' } } })).body['message'];
  const mismatch = (given: string, wanted: string): string =>
    `the API version in the data (${given}) does not match the expected API version (${wanted})`;
  const deployments = '/apis/apps/v1/namespaces/facts/deployments';
  expect(await rejected(deployments, 'apps/v1beta2', 'Deployment')).toBe(mismatch('apps/v1beta2', 'apps/v1'));
  expect(await rejected(deployments, 'extensions/v1beta1', 'Deployment')).toBe(
    mismatch('extensions/v1beta1', 'apps/v1'),
  );
  expect(await rejected(deployments, 'apps/v3', 'Deployment')).toContain(
    'no kind "Deployment" is registered for version "apps/v3"',
  );
  expect(await rejected('/apis/events.k8s.io/v1/namespaces/facts/events', 'v1', 'Event')).toBe(
    mismatch('v1', 'events.k8s.io/v1'),
  );
});

test('lists, tables and pages contain the stored objects', async () => {
  for (const name of ['p1', 'p2', 'p3'])
    await send('POST', maps, { body: { metadata: { name, labels: { page: 'x' } } } });
  const first = await send('GET', `${maps}?labelSelector=page&limit=2`);
  const { continue: token } = first.body['metadata'] as { readonly continue: string };
  const second = await send('GET', `${maps}?labelSelector=page&limit=2&continue=${token}`);
  const names = [first, second].flatMap((page) =>
    (page.body['items'] as { readonly metadata: { readonly name: string }; readonly kind?: string }[]).map((item) => {
      expect(item.kind).toBeUndefined();
      return item.metadata.name;
    }),
  );
  expect(names).toEqual(['p1', 'p2', 'p3']);
  const shown = await send('GET', `${maps}?labelSelector=page`, {
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  });
  expect((shown.body['rows'] as { readonly cells: unknown[] }[]).map(({ cells }) => cells.slice(0, 2))).toEqual([
    ['p1', 0],
    ['p2', 0],
    ['p3', 0],
  ]);
  const binary = await send('GET', `${maps}?labelSelector=page`, {
    headers: { accept: 'application/vnd.kubernetes.protobuf' },
  });
  expect(binary.text.slice(0, 4)).toBe('k8s\0');
  expect((await send('DELETE', `${maps}?labelSelector=page`)).body['items']).toHaveLength(3);
});

test('a watch sends events from its resourceVersion until its timeout', async () => {
  const made = await send('POST', maps, { body: { metadata: { name: 'w', labels: { w: '1' } } } });
  const { resourceVersion } = made.body['metadata'] as { readonly resourceVersion: string };
  await send('PATCH', `${maps}/w`, {
    body: { metadata: { labels: { w: '2' } } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  await send('DELETE', `${maps}/w`);
  const events = (reply: Reply): string[] =>
    reply.text
      .trim()
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => (JSON.parse(line) as { readonly type: string }).type);
  expect(
    events(
      await send(
        'GET',
        `${maps}?watch=1&resourceVersion=${resourceVersion}&timeoutSeconds=1&fieldSelector=metadata.name%3Dw`,
      ),
    ),
  ).toEqual(['MODIFIED', 'DELETED']);
  expect(
    events(
      await send('GET', `${maps}?watch=1&resourceVersion=${resourceVersion}&timeoutSeconds=1&labelSelector=w%3D1`),
    ),
  ).toEqual(['DELETED']);
});

test('a watch over a WebSocket sends each event as a message', async () => {
  const made = await send('POST', maps, { body: { metadata: { name: 'ws' } } });
  const { resourceVersion } = made.body['metadata'] as { readonly resourceVersion: string };
  const open = (query: string, accept: string, ...protocols: readonly string[]) =>
    new Promise<{
      readonly code: number;
      readonly protocol: string;
      readonly messages: readonly { readonly data: Buffer; readonly isBinary: boolean }[];
    }>((resolve, reject) => {
      const socket = new WebSocket(
        `wss://127.0.0.1:${server.port}${maps}?watch=1&fieldSelector=metadata.name%3Dws&${query}`,
        [...protocols],
        {
          ...client,
          headers: { accept },
        },
      );
      const messages: { data: Buffer; isBinary: boolean }[] = [];
      socket.on('message', (data: Buffer, isBinary) => {
        messages.push({ data, isBinary });
      });
      socket.on('close', (code) => resolve({ code, messages, protocol: socket.protocol }));
      socket.on('error', reject);
    });
  const json = await open('timeoutSeconds=1', 'application/json');
  expect([json.code, json.messages.map(({ isBinary }) => isBinary)]).toEqual([1000, [false]]);
  expect(JSON.parse(json.messages[0]?.data.toString() ?? '')).toMatchObject({
    type: 'ADDED',
    object: { metadata: { name: 'ws', resourceVersion } },
  });
  const protobuf = await open('timeoutSeconds=1', 'application/vnd.kubernetes.protobuf');
  expect(protobuf.messages.map(({ data, isBinary }) => [isBinary, data.includes('ADDED'), data[0]])).toEqual([
    [true, true, 0x0a],
  ]);
  // Browsers close the connection unless the response selects a protocol that they offered.
  const browser = await open('timeoutSeconds=1', 'application/json', 'base64.binary.k8s.io');
  expect([browser.protocol, browser.messages.length]).toEqual(['base64.binary.k8s.io', 1]);
  await expect(open('timeoutSeconds=1', 'application/json', 'a', 'b')).rejects.toThrow('400');
  await expect(open('resourceVersion=x', 'application/json')).rejects.toThrow('500');
});

test('reading a collection: versions, limits, names and formats', async () => {
  for (const name of ['r1', 'r2', 'r3'])
    await send('POST', maps, { body: { metadata: { name, labels: { read: 'x' } } } });
  const names = ({ body }: Reply): unknown =>
    (body['items'] as { readonly metadata: { readonly name: string } }[]).map(({ metadata }) => metadata.name);
  expect(names(await send('GET', `${maps}?labelSelector=read&resourceVersion=0&limit=1`))).toEqual(['r1', 'r2', 'r3']);
  const single = await send('GET', `${maps}?fieldSelector=metadata.name%3Dr1&limit=1`);
  expect(names(single)).toEqual(['r1']);
  expect(single.body['metadata']).not.toHaveProperty('continue');
  const rejected = async (url: string, accept = 'application/json'): Promise<unknown> =>
    (await send('GET', url, { headers: { accept } })).body['message'];
  expect(await rejected(`${maps}?resourceVersion=999999&resourceVersionMatch=Exact`)).toMatch(
    /^Timeout: Too large resource version: 999999, current: \d+$/,
  );
  expect(await rejected(`${maps}?resourceVersion=18446744073709551616`)).toContain('value out of range');
  expect(await rejected('/api/v1/watch/namespaces/facts/configmaps/r1?fieldSelector=metadata.name%3Dr2')).toBe(
    "fieldSelector metadata.name doesn't match requested name",
  );
  expect(await rejected('/api/v1/nodes?fieldSelector=metadata.namespace%3Dx')).toBe(
    'field label not supported: metadata.namespace',
  );
  expect(await rejected('/apis/batch/v1/jobs?fieldSelector=spec.x%3Dy')).toBe(
    'field label "spec.x" not supported for batchv1.Job',
  );
  expect(await rejected('/api/v1/componentstatuses?watch=1')).toBe(
    'watch is not supported on resources of kind "componentstatuses"',
  );
  expect(await rejected(maps, 'application/json;as=Table;v=v2;g=meta.k8s.io')).toBe(
    'only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf',
  );
  const early = await send(
    'GET',
    `${maps}?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=999999&timeoutSeconds=5`,
  );
  expect(early.body).toMatchObject({ type: 'ERROR', object: { code: 504, reason: 'Timeout' } });
});

test('discovery has the requested form, and group lists are served for every method', async () => {
  const form = (version: string): string =>
    `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
  const kinds = async (accept: string): Promise<unknown> =>
    (await send('GET', '/apis', { headers: { accept } })).body['kind'];
  expect([
    await kinds(form('v2')),
    await kinds(`${form('v2beta1')},${form('v2')}`),
    await kinds(`${form('v2beta1')},application/json`),
  ]).toEqual(['APIGroupDiscoveryList', 'APIGroupDiscoveryList', 'APIGroupList']);
  expect((await send('GET', '/apis', { headers: { accept: form('v2beta1') } })).status).toBe(406);
  const statuses = async (method: string): Promise<unknown> =>
    Promise.all(
      ['/apis', '/apis/apps', '/apis/apps/v1', '/api', '/api/v1', '/version'].map(
        async (path) => (await send(method, path)).status,
      ),
    );
  expect([await statuses('POST'), await statuses('HEAD')]).toEqual([
    [200, 200, 405, 405, 405, 405],
    [200, 200, 405, 405, 405, 405],
  ]);
  expect((await send('POST', '/api/v1/watch/namespaces/facts/configmaps')).status).toBe(405);
  expect((await send('GET', '/api/v1/watch/namespaces/facts/pods/p/status')).status).toBe(404);
});

test('OpenAPI documents are JSON by default, and their URL changes with their content', async () => {
  const apps = '/openapi/v3/apis/apps/v1';
  const responses = async (target: string, accept = '*/*'): Promise<unknown> => {
    const { status, text, headers } = await send('GET', target, { headers: { accept } });
    return [status, status === 200 ? headers['content-type'] : text];
  };
  expect(await responses(apps)).toEqual([200, 'application/json']);
  expect([
    await responses(apps, 'text/html'),
    await responses('/openapi/v2', 'text/html'),
    await responses(`${apps}beta1`),
  ]).toEqual([
    [406, ''],
    [406, ''],
    [404, ''],
  ]);
  const { serverRelativeURL } = (
    (await send('GET', '/openapi/v3')).body['paths'] as Record<string, { readonly serverRelativeURL: string }>
  )['apis/apps/v1'] ?? { serverRelativeURL: '' };
  expect(await responses(serverRelativeURL)).toEqual([200, 'application/json']);
  expect((await send('GET', `${apps}?hash=old`)).headers.location).toBe(serverRelativeURL);
});

test('extra slashes lead to 404', async () => {
  const status = async (target: string): Promise<number> => (await send('GET', target)).status;
  expect(
    await Promise.all(
      ['/api/v1//pods', '/apis/apps/v1//deployments', '/healthz/', '/api/v1/namespaces/default/namespaces'].map(status),
    ),
  ).toEqual([404, 404, 404, 404]);
  expect(await Promise.all(['/api/v1/', '/apis/', '/index.html'].map(status))).toEqual([200, 200, 200]);
});

test('component statuses have table columns of their own', async () => {
  const shown = await send('GET', '/api/v1/componentstatuses', {
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  });
  expect((shown.body['rows'] as { readonly cells: unknown[] }[]).map(({ cells }) => cells[0])).toEqual([
    'scheduler',
    'controller-manager',
    'etcd-0',
  ]);
  expect((shown.body['rows'] as { readonly cells: unknown[] }[])[2]?.cells).toEqual(['etcd-0', 'Healthy', 'ok', '']);
  expect(
    (await send('GET', '/api/v1/componentstatuses?fieldSelector=metadata.name%3Detcd-0')).body['items'],
  ).toHaveLength(1);
  expect((await send('GET', '/api/v1/componentstatuses/nobody')).body['message']).toBe(
    'componentstatus "nobody" not found',
  );
});

test('health checks are counted', async () => {
  await send('GET', '/livez');
  expect((await send('GET', '/metrics/slis')).text).toContain('kubernetes_healthcheck{type="livez",name="ping"} 1');
});

test('/statusz and /flagz have a text and an object form', async () => {
  const text = await send('GET', '/statusz', { headers: { accept: '*/*' } });
  expect(text.text).toMatch(
    /^\nkube-apiserver statusz\nWarning: .*\n\nStarted: \w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d UTC \d{4}\nUp: 0 hr \d\d min \d\d sec\nGo version: node v[\d.]+\nBinary version: [\d.]+\nEmulation version: [\d.]+\nPaths: \/flagz \/healthz .*\/statusz \/version\n$/,
  );
  expect(text.text).toContain(
    `version: ${defaultGitVersion.slice(1)}\nEmulation version: ${defaultKubernetesVersion}\n`,
  );
  expect((await send('GET', '/flagz')).text).toContain('\nallow-privileged=true\nauthorization-mode=[Node,RBAC]\n');
  const accept = 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz';
  expect((await send('GET', '/flagz', { headers: { accept } })).body).toEqual({
    kind: 'Flagz',
    apiVersion: 'config.k8s.io/v1beta1',
    metadata: { name: 'kube-apiserver' },
    flags: { 'authorization-mode': '[Node,RBAC]', 'allow-privileged': 'true' },
  });
  expect((await send('GET', '/statusz', { headers: { accept } })).status).toBe(406);
  expect((await send('GET', '/')).body['paths']).toEqual(expect.arrayContaining(['/flagz', '/statusz']));
});

test('HTTP/2 serves many requests on one connection', async () => {
  const session = connectHttp2(`https://127.0.0.1:${server.port}`, client);
  const get = (url: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const stream = session.request({ ':path': url });
      let status = 0;
      stream.on('response', (headers) => {
        status = Number(headers[':status']);
      });
      stream.on('end', () => resolve(status));
      stream.on('error', reject);
      stream.resume();
    });
  expect(await Promise.all(['/version', '/api', '/apis', '/api/v1/namespaces', '/nope'].map(get))).toEqual([
    200, 200, 200, 200, 404,
  ]);
  await new Promise<void>((resolve) => {
    session.close(resolve);
  });
});

test('a long path is accepted, one beyond the limit is rejected', async () => {
  const name = 'x'.repeat(100_000);
  expect((await send('GET', `${maps}/${name}`)).body['message']).toBe(`configmaps "${name}" not found`);
  expect((await send('GET', `/api${'/'.repeat(900_000)}x`)).status).toBe(404);
  expect(await send('GET', `${maps}/${'x'.repeat(1_100_000)}`)).toMatchObject({
    status: 431,
    text: '431 Request Header Fields Too Large',
  });
});

test('a body beyond the limit is rejected', async () => {
  const reply = await send('POST', maps, {
    body: { metadata: { name: 'huge' }, data: { a: 'x'.repeat(3_200_000) } },
  }).catch(() => undefined);
  // The connection may close before the whole body has been sent; if a response arrives, it is this one.
  if (reply !== undefined)
    expect(reply).toMatchObject({
      status: 413,
      body: { reason: 'RequestEntityTooLarge', message: 'Request entity too large: limit is 3145728' },
    });
  expect((await send('GET', '/livez')).text).toBe('ok');
});

interface Sample {
  readonly name: string;
  readonly group: string;
  readonly request: {
    readonly method: string;
    readonly path: string;
    readonly body?: unknown;
    readonly contentType?: string;
    readonly accept?: string;
    readonly headers?: Record<string, string>;
    readonly noCredentials?: boolean;
  };
  readonly response: {
    readonly status: number;
    readonly body: { readonly message?: string; readonly reason?: string; readonly kind?: string } | string;
  };
}

/**
 * Needs other features of the recorded server: custom resources, server-side apply, pods of a node, permissions of
 * another user.
 */
const elsewhere =
  /^(apply-|cr-|strategic-on-custom|force-without|continue-with-rv|patch-immutable|strategic-unknown|delete-foreground|unsupported-patch|unknown-subresource|method-not-allowed$|list-limit|patch-unknown-field-strict|get-rv-future|table-v1beta1|delete-precondition-rv)/;

test("error responses match the recorded server's exactly", async () => {
  const samples = recordedFacts<readonly Sample[]>('http-samples').filter(
    ({ group, name }) => group === 'errors' && !elsewhere.test(name),
  );
  const different: string[] = [];
  // Several causes come in any order.
  const inOrder = (text: string): string =>
    text.replace(/is invalid: \[(.*)\]$/s, (_, causes: string) =>
      causes
        .split(', metadata.')
        .map((cause) => cause.replace(/^metadata\./, ''))
        .sort()
        .join(),
    );
  const neutral = (text: string): string =>
    inOrder(text)
      .replace(/[0-9a-f]{8}-[0-9a-f-]{27}/g, '<uid>')
      .replace(/current: \d+/, 'current: <rv>');
  for (const { name, request: sent, response } of samples) {
    const headers = {
      ...sent.headers,
      ...(sent.contentType === undefined ? {} : { 'content-type': sent.contentType }),
      ...(sent.accept === undefined || sent.accept === '' ? {} : { accept: sent.accept }),
    };
    const anonymous =
      sent.noCredentials === true || name.startsWith('anonymous') || sent.headers?.['Authorization'] !== undefined;
    const reply = await send(
      sent.method,
      sent.path,
      { headers, ...(sent.body === undefined || sent.body === null ? {} : { body: sent.body }) },
      !anonymous,
    );
    // Unlike a release, the recorded server names the directory in which it was built.
    const recorded = typeof response.body === 'string' ? undefined : response.body.message?.replace('"k136/', '"');
    // The recordings are of 1.36, and 1.37 changed this message.
    const expected = /^(json|merge)-patch-invalid-json$/.test(name) ? 'invalid JSON patch' : recorded;
    const message = reply.body['message'] as string | undefined;
    if (reply.status !== response.status || (expected !== undefined && neutral(message ?? '') !== neutral(expected)))
      different.push(
        `${name}: ${response.status} ${expected ?? ''} != ${reply.status} ${message ?? reply.text.slice(0, 80)}`,
      );
  }
  expect(samples.length).toBeGreaterThan(60);
  expect(different).toEqual([]);
});

test('a review is returned with managedFields, although nothing is stored', async () => {
  const review = await send('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews?fieldManager=m', {
    body: { spec: { user: 'zed', nonResourceAttributes: { path: '/', verb: 'get' } } },
  });
  expect(review).toMatchObject({
    status: 201,
    body: {
      metadata: { managedFields: [{ manager: 'm', operation: 'Update', fieldsV1: { 'f:spec': { 'f:user': {} } } }] },
      status: { allowed: false },
    },
  });
});

test('write-only resources have no table form, but partial metadata', async () => {
  const accept = (kind: string, more = '') => ({ accept: `application/json;as=${kind};v=v1;g=meta.k8s.io${more}` });
  const review = {
    path: '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    body: { spec: { nonResourceAttributes: { path: '/', verb: 'get' } } },
  };
  const token = { path: '/apis/authentication.k8s.io/v1/tokenreviews', body: { spec: { token: 'x' } } };
  for (const { path, body } of [review, token]) {
    expect(await send('POST', path, { body, headers: accept('Table') })).toMatchObject({
      status: 406,
      body: { reason: 'NotAcceptable' },
    });
    expect(await send('POST', path, { body, headers: accept('Table', ',application/json') })).toMatchObject({
      status: 201,
      body: { spec: body.spec },
    });
    expect((await send('POST', path, { body, headers: accept('PartialObjectMetadata') })).body).toMatchObject({
      kind: 'PartialObjectMetadata',
      metadata: {},
    });
  }
});

test('creating an object whose name belongs to one under deletion is rejected with a hint', async () => {
  const object = { metadata: { name: 'going', finalizers: ['example.com/hold'] } };
  expect((await send('POST', maps, { body: object })).status).toBe(201);
  expect((await send('POST', maps, { body: object })).body).toMatchObject({
    code: 409,
    message: 'configmaps "going" already exists',
  });
  expect((await send('DELETE', `${maps}/going`)).status).toBe(200);
  expect((await send('POST', maps, { body: object })).body).toMatchObject({
    code: 409,
    reason: 'AlreadyExists',
    message: 'object is being deleted: configmaps "going" already exists',
  });
  expect((await send('POST', `${maps}?dryRun=All`, { body: object })).body).toMatchObject({
    message: 'object is being deleted: configmaps "going" already exists',
  });
});
