import { behaviorOf } from '../../../api/kinds/behaviors.ts';
import { defaultFeatures } from '../../../api/testing/default-features.ts';
import { ResourceTable } from '../../resources/served-resource.ts';
import { WebhookError } from '../../webhook/errors.ts';
import { webhooksOf } from './configured-webhook.ts';
import { MutatingWebhooks } from './mutating.ts';
import { HttpsPeer, type PeerResponse } from '../../testdata/https-peer.ts';
import { TestServer, type Reply } from '../../testdata/api-server.ts';
import { VirtualClock } from '../../../base/clock.ts';
import { Configurations } from '../configurations.ts';

const server = new TestServer();
let peer: HttpsPeer;

interface ReviewRequest {
  readonly uid: string;
  readonly name?: string;
  readonly namespace?: string;
  readonly operation: string;
  readonly dryRun: boolean;
  readonly object: { readonly metadata: { readonly name: string; readonly labels?: Record<string, string> } } | null;
  readonly oldObject: { readonly metadata: { readonly name: string } } | null;
  readonly [key: string]: unknown;
}

/** The response of the webhook at this path to a review. */
const hooks = new Map<string, (request: ReviewRequest) => object | Promise<object>>();
const raw = new Map<string, PeerResponse>();
const seen: {
  readonly path: string;
  readonly url: string;
  readonly apiVersion: string;
  readonly request: ReviewRequest;
}[] = [];

beforeAll(async () => {
  [peer] = await Promise.all([HttpsPeer.start(), server.start()]);
  peer.handle = async ({ url, body }) => {
    const path = url.split('?')[0] ?? '';
    const { apiVersion, request } = body as { readonly apiVersion: string; readonly request: ReviewRequest };
    if (request.name !== 'probe') seen.push({ path, url, apiVersion, request });
    const fixed = raw.get(path);
    if (fixed !== undefined) return fixed;
    return {
      body: {
        kind: 'AdmissionReview',
        apiVersion,
        response: { uid: request.uid, allowed: true, ...(await hooks.get(path)?.(request)) },
      },
    };
  };
});

afterAll(async () => {
  await server.end();
  await peer.stop();
});

const registration = '/apis/admissionregistration.k8s.io/v1';
let spaces = 0;
let maps = '';
let space = '';

beforeEach(async () => {
  space = `space-${String(spaces++)}`;
  maps = `/api/v1/namespaces/${space}/configmaps`;
  expect((await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: space } } })).status).toBe(201);
  hooks.clear();
  raw.clear();
  seen.length = 0;
});

const patch = (...operations: readonly object[]): object => ({
  patchType: 'JSONPatch',
  patch: Buffer.from(JSON.stringify(operations)).toString('base64'),
});
const rule = { operations: ['*'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };

function hook(path: string, more: object = {}): object {
  return {
    name: `${path}.hooks.example`,
    clientConfig: { url: `${peer.url}/${path}`, caBundle: Buffer.from(peer.ca.certPem).toString('base64') },
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': space } },
    rules: [rule],
    ...more,
  };
}

/** Stores a configuration, waits until it is in effect, and returns the function that removes it. */
async function configure(
  kind: 'Mutating' | 'Validating',
  name: string,
  ...list: readonly object[]
): Promise<() => Promise<void>> {
  const plural = `${registration}/${kind.toLowerCase()}webhookconfigurations`;
  const probe = hook('probe', { name: 'probe.hooks.example', rules: [{ ...rule, resources: ['secrets'] }] });
  const requested = (): Promise<number> =>
    server
      .send('POST', `/api/v1/namespaces/${space}/secrets?dryRun=All`, { body: { metadata: { name: 'probe' } } })
      .then(() => peer.requests.filter(({ url }) => url.startsWith(`/probe/${name}`)).length);
  const made = await server.send('POST', plural, {
    body: {
      metadata: { name },
      webhooks: [
        ...list,
        {
          ...probe,
          clientConfig: { ...(probe as { clientConfig: object }).clientConfig, url: `${peer.url}/probe/${name}` },
        },
      ],
    },
  });
  expect(made.text).not.toContain('Failure');
  await server.until(async () => (await requested()) > 0);
  return async () => {
    await server.send('DELETE', `${plural}/${name}`);
    await server.until(async () => (await requested()) === (await requested()));
  };
}

const make = (name: string, more: object = {}, query = ''): Promise<Reply> =>
  server.send('POST', `${maps}${query}`, { body: { metadata: { name }, ...more } });
const paths = (): readonly string[] => seen.map(({ path }) => path);
const labels = ({ body }: Reply): unknown => (body['metadata'] as { readonly labels?: unknown }).labels;

test('mutating webhooks run in the order of their configurations, and each sees the changes of the previous one', async () => {
  hooks.set('/one', () => ({
    ...patch({ op: 'add', path: '/metadata/labels', value: { one: '1' } }),
    warnings: ['mind the gap'],
    auditAnnotations: { a: 'b' },
  }));
  hooks.set('/two', ({ object }) =>
    patch({ op: 'add', path: '/metadata/labels/two', value: object?.metadata.labels?.['one'] ?? 'none' }),
  );
  const stops = [
    await configure('Mutating', 'b-later', hook('two')),
    await configure('Mutating', 'a-first', hook('one')),
  ];
  const made = await make('a', { data: { k: 'v' } }, '?fieldManager=me');
  expect(labels(made)).toEqual({ one: '1', two: '1' });
  expect(made.headers['warning']).toBe('299 - "mind the gap"');
  expect(seen.map(({ url }) => url)).toEqual(['/one?timeout=10s', '/two?timeout=10s']);
  const [first] = seen;
  expect(first).toMatchObject({
    apiVersion: 'admission.k8s.io/v1',
    request: {
      kind: { group: '', version: 'v1', kind: 'ConfigMap' },
      resource: { group: '', version: 'v1', resource: 'configmaps' },
      requestKind: { group: '', version: 'v1', kind: 'ConfigMap' },
      requestResource: { group: '', version: 'v1', resource: 'configmaps' },
      name: 'a',
      namespace: space,
      operation: 'CREATE',
      userInfo: { username: 'admin', groups: ['system:masters', 'system:authenticated'] },
      object: { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a', namespace: space }, data: { k: 'v' } },
      oldObject: null,
      dryRun: false,
      options: { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1', fieldManager: 'me' },
    },
  });
  expect(first?.request.uid).toMatch(/^[-0-9a-f]{36}$/);
  for (const stop of stops) await stop();
});

test('a webhook with reinvocationPolicy IfNeeded is called a second time after a later webhook has changed the object', async () => {
  hooks.set('/early', ({ object }) =>
    patch({
      op: 'add',
      path: '/metadata/labels',
      value: { ...object?.metadata.labels, seen: Object.keys(object?.metadata.labels ?? {}).join('-') },
    }),
  );
  hooks.set('/late', ({ object }) =>
    object?.metadata.labels?.['late'] === undefined
      ? patch({ op: 'add', path: '/metadata/labels/late', value: 'yes' })
      : {},
  );
  const stop = await configure(
    'Mutating',
    'again',
    hook('early', { reinvocationPolicy: 'IfNeeded' }),
    hook('never'),
    hook('late'),
  );
  expect(labels(await make('a'))).toEqual({ late: 'yes', seen: 'late-seen' });
  expect(paths()).toEqual(['/early', '/never', '/late', '/early']);
  await stop();
});

test('validating webhooks are called in parallel; a denial contains the reason', async () => {
  let arrived = 0;
  let open: () => void = () => undefined;
  const both = new Promise<void>((resolve) => {
    open = resolve;
  });
  const response = async (): Promise<object> => {
    if (++arrived === 2) open();
    await both;
    return {};
  };
  hooks.set('/left', response);
  hooks.set('/right', response);
  const stop = await configure('Validating', 'guards', hook('left'), hook('right'));
  expect((await make('a')).status).toBe(201);
  hooks.set('/left', () => ({
    allowed: false,
    status: { code: 403, reason: 'Forbidden', message: 'not today' },
    warnings: ['come back tomorrow'],
  }));
  hooks.delete('/right');
  const rejected = await make('b');
  expect(rejected).toMatchObject({
    status: 403,
    body: {
      status: 'Failure',
      reason: 'Forbidden',
      message: 'admission webhook "left.hooks.example" denied the request: not today',
      code: 403,
    },
  });
  expect(rejected.headers['warning']).toBe('299 - "come back tomorrow"');
  hooks.set('/left', () => ({ allowed: false }));
  expect(await make('b')).toMatchObject({
    status: 400,
    body: { message: 'admission webhook "left.hooks.example" denied the request without explanation' },
  });
  hooks.set('/left', () => ({ allowed: false, status: { code: 200, status: 'Success', reason: 'Because' } }));
  expect(await make('b')).toMatchObject({
    status: 400,
    body: { status: 'Failure', message: 'admission webhook "left.hooks.example" denied the request: Because' },
  });
  await stop();
});

test.each([
  [
    'another uid',
    { kind: 'AdmissionReview', apiVersion: 'admission.k8s.io/v1', response: { uid: 'x', allowed: true } },
    /^received invalid webhook response: expected response\.uid="[-0-9a-f]{36}", got "x"$/,
  ],
  [
    'no response',
    { kind: 'AdmissionReview', apiVersion: 'admission.k8s.io/v1' },
    /^received invalid webhook response: webhook response was absent$/,
  ],
])('a response with %s counts as a failed call', async (_, body, why) => {
  raw.set('/bad', { body });
  const stop = await configure('Validating', 'bad-answers', hook('bad'));
  const rejected = await make('a');
  expect(rejected).toMatchObject({ status: 500, body: { reason: 'InternalError' } });
  expect(
    String(rejected.body['message']).replace(
      'Internal error occurred: failed calling webhook "bad.hooks.example": ',
      '',
    ),
  ).toMatch(why);
  await stop();
});

test('a failed call rejects or allows the request, according to the failurePolicy', async () => {
  raw.set('/down', { status: 500, body: 'boom' });
  const dead = { clientConfig: { url: 'https://127.0.0.1:1/hook' }, timeoutSeconds: 3 };
  const stop = await configure(
    'Validating',
    'broken',
    hook('dead', { ...dead, failurePolicy: 'Ignore' }),
    hook('down', { objectSelector: { matchLabels: { to: 'down' } } }),
    hook('gone', { ...dead, objectSelector: { matchLabels: { to: 'gone' } } }),
  );
  expect((await make('a')).status).toBe(201);
  expect(await make('b', { metadata: { name: 'b', labels: { to: 'down' } } })).toMatchObject({
    status: 500,
    body: {
      message:
        'Internal error occurred: failed calling webhook "down.hooks.example": failed to call webhook: an error on the server ("unknown") has prevented the request from succeeding',
    },
  });
  const message =
    'failed calling webhook "gone.hooks.example": failed to call webhook: Post "https://127.0.0.1:1/hook?timeout=3s": dial tcp 127.0.0.1:1: connect: connection refused';
  expect(await make('c', { metadata: { name: 'c', labels: { to: 'gone' } } })).toMatchObject({
    status: 500,
    body: {
      message: `Internal error occurred: ${message}`,
      reason: 'InternalError',
      details: { causes: [{ message }] },
      code: 500,
    },
  });
  await stop();
});

test('rules, selectors and match conditions select the webhooks', async () => {
  const stop = await configure(
    'Validating',
    'choosy',
    hook('updates', { rules: [{ ...rule, operations: ['UPDATE'] }] }),
    hook('cluster', { rules: [{ ...rule, scope: 'Cluster' }] }),
    hook('status', { rules: [{ ...rule, resources: ['configmaps/status'] }] }),
    hook('other-group', { rules: [{ ...rule, apiGroups: ['apps'] }] }),
    hook('wildcards', { rules: [{ operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] }] }),
    hook('labelled', { objectSelector: { matchExpressions: [{ key: 'x', operator: 'Exists' }] } }),
    hook('conditional', {
      matchConditions: [
        { name: 'user', expression: "request.userInfo.username == 'admin'" },
        { name: 'name', expression: "object == null || object.metadata.name.startsWith('yes')" },
        { name: 'may', expression: "authorizer.requestResource.check('delete').allowed()" },
      ],
    }),
    hook('failing', {
      matchConditions: [{ name: 'broken', expression: "object.data['absent'] == 'x'" }],
      objectSelector: { matchLabels: { x: 'fail' } },
    }),
  );
  await make('no');
  expect(paths().toSorted()).toEqual(['/wildcards']);
  seen.length = 0;
  await make('yes', { metadata: { name: 'yes', labels: { x: 'y' } } });
  expect(paths().toSorted()).toEqual(['/conditional', '/labelled', '/wildcards']);
  seen.length = 0;
  await server.send('PATCH', `${maps}/no`, {
    body: { data: { a: 'b' } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect(paths().toSorted()).toEqual(['/updates', '/wildcards']);
  expect(seen[0]?.request).toMatchObject({
    operation: 'UPDATE',
    oldObject: { metadata: { name: 'no' } },
    options: { kind: 'UpdateOptions' },
  });
  expect(await make('bad', { metadata: { name: 'bad', labels: { x: 'fail' } } })).toMatchObject({
    status: 403,
    body: {
      message:
        "configmaps \"bad\" is forbidden: expression 'object.data['absent'] == 'x'' resulted in error: no such key: data",
    },
  });
  await stop();
});

test('managed fields that a webhook has damaged are restored', async () => {
  const stop = await configure('Mutating', 'damaging', hook('damage'));
  hooks.set('/damage', () => patch({ op: 'remove', path: '/metadata/managedFields/0/fieldsType' }));
  const { body } = await make('a', { data: { a: 'b' } }, '?dryRun=All');
  expect(body).toMatchObject({ metadata: { managedFields: [{ fieldsType: 'FieldsV1' }] } });
  await stop();
});

test('a deletion shows the old object and cannot be patched; a dry run is marked', async () => {
  const stops = [
    await configure('Mutating', 'going-away', hook('going', { rules: [{ ...rule, operations: ['DELETE'] }] })),
    await configure('Validating', 'deletions', hook('gone', { rules: [{ ...rule, operations: ['DELETE'] }] })),
  ];
  await make('a');
  await server.send('DELETE', `${maps}/a?dryRun=All`);
  expect(
    seen.map(({ path, request: { dryRun, object, oldObject } }) => [path, dryRun, object, oldObject?.metadata.name]),
  ).toEqual([
    ['/going', true, null, 'a'],
    ['/gone', true, null, 'a'],
  ]);
  hooks.set('/going', () => patch({ op: 'add', path: '/metadata/labels', value: {} }));
  expect(await server.send('DELETE', `${maps}/a`)).toMatchObject({
    status: 500,
    body: {
      message: expect.stringContaining(
        'admission webhook "going.hooks.example" attempted to modify the object, which is not supported for this operation',
      ) as string,
    },
  });
  hooks.set('/going', () => ({ allowed: false, status: { message: 'stay' } }));
  expect(await server.send('DELETE', `${maps}/a`)).toMatchObject({
    status: 400,
    body: { message: 'admission webhook "going.hooks.example" denied the request: stay' },
  });
  for (const stop of stops) await stop();
});

test('a webhook gets the version of its rule, unless matchPolicy is Exact', async () => {
  const scalers = `/apis/autoscaling/v2/namespaces/${space}/horizontalpodautoscalers`;
  const rules = [
    {
      operations: ['CREATE'],
      apiGroups: ['autoscaling'],
      apiVersions: ['v1'],
      resources: ['horizontalpodautoscalers'],
    },
  ];
  hooks.set('/old', () => patch({ op: 'replace', path: '/spec/targetCPUUtilizationPercentage', value: 7 }));
  const stop = await configure(
    'Mutating',
    'versions',
    hook('old', { rules }),
    hook('exact', { rules, matchPolicy: 'Exact' }),
  );
  const made = await server.send('POST', scalers, {
    body: {
      metadata: { name: 'h' },
      spec: {
        maxReplicas: 3,
        scaleTargetRef: { kind: 'Deployment', name: 'd', apiVersion: 'apps/v1' },
        metrics: [
          { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 50 } } },
        ],
      },
    },
  });
  expect(paths()).toEqual(['/old']);
  expect(seen[0]?.request).toMatchObject({
    kind: { group: 'autoscaling', version: 'v1', kind: 'HorizontalPodAutoscaler' },
    requestKind: { version: 'v2' },
    resource: { version: 'v1' },
    requestResource: { version: 'v2' },
    object: { apiVersion: 'autoscaling/v1', spec: { targetCPUUtilizationPercentage: 50 } },
  });
  expect(made).toMatchObject({
    status: 201,
    body: { apiVersion: 'autoscaling/v2', spec: { metrics: [{ resource: { target: { averageUtilization: 7 } } }] } },
  });
  await stop();
});

test('v1beta1 is sent where it is configured; an invalid patch result is an internal error', async () => {
  raw.set('/beta', { body: { response: { allowed: true } } });
  hooks.set('/wrecker', () => patch({ op: 'add', path: '/data', value: 7 }));
  const stop = await configure(
    'Mutating',
    'beta',
    hook('beta', { admissionReviewVersions: ['v2', 'v1beta1', 'v1'] }),
    hook('wrecker', { objectSelector: { matchLabels: { wreck: 'me' } } }),
  );
  expect((await make('a')).status).toBe(201);
  expect(seen[0]?.apiVersion).toBe('admission.k8s.io/v1beta1');
  expect(await make('b', { metadata: { name: 'b', labels: { wreck: 'me' } } })).toMatchObject({
    status: 500,
    body: { reason: 'InternalError' },
  });
  await stop();
});

test('subresources have kinds of their own, and webhook configurations are exempt', async () => {
  const all = { operations: ['*'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*/*'] };
  const unlabelled = { matchExpressions: [{ key: 'exempt', operator: 'DoesNotExist' }] };
  const stop = await configure(
    'Validating',
    'everything',
    { ...hook('all', { rules: [all] }), namespaceSelector: {} },
    hook('unlabelled', { rules: [all], objectSelector: unlabelled }),
  );
  const made = await server.send('POST', `/apis/apps/v1/namespaces/${space}/deployments`, {
    body: {
      metadata: { name: 'd', labels: { exempt: 'yes' } },
      spec: {
        replicas: 1,
        selector: { matchLabels: { a: 'b' } },
        template: { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } },
      },
    },
  });
  expect(made.text).toContain('"kind":"Deployment"');
  expect(paths()).toEqual(['/all']);
  seen.length = 0;
  const scaled = await server.send('PATCH', `/apis/apps/v1/namespaces/${space}/deployments/d/scale`, {
    body: { spec: { replicas: 4 } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect(scaled).toMatchObject({ status: 200, body: { spec: { replicas: 4 } } });
  expect(seen.find(({ request }) => request['subResource'] === 'scale')?.request).toMatchObject({
    kind: { group: 'autoscaling', version: 'v1', kind: 'Scale' },
    resource: { group: 'apps', resource: 'deployments' },
    object: { kind: 'Scale', spec: { replicas: 4 } },
    oldObject: { kind: 'Scale', spec: { replicas: 1 } },
  });
  expect([...paths()].sort()).toEqual(['/all', '/unlabelled']);
  seen.length = 0;
  await server.send(
    'POST',
    `/api/v1/namespaces/${space}/pods/absent/exec?command=ls&command=-l&container=c&stdout=true`,
  );
  expect(seen.find(({ request }) => request.operation === 'CONNECT')?.request).toMatchObject({
    kind: { kind: 'PodExecOptions' },
    subResource: 'exec',
    name: 'absent',
    object: { kind: 'PodExecOptions', apiVersion: 'v1', stdout: true, container: 'c', command: ['ls', '-l'] },
  });
  expect(paths()).toEqual(['/all']);
  seen.length = 0;
  await server.send('POST', `${registration}/validatingwebhookconfigurations?dryRun=All`, {
    body: { metadata: { name: 'other' } },
  });
  expect(seen).toEqual([]);
  await stop();
});

test('custom objects are converted to the version of a rule and back', async () => {
  const version = (name: string, storage: boolean): object => ({
    name,
    served: true,
    storage,
    schema: {
      openAPIV3Schema: {
        type: 'object',
        properties: { spec: { type: 'object', properties: { size: { type: 'integer' } } } },
      },
    },
  });
  await server.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    body: {
      metadata: { name: 'boxes.hooks.example' },
      spec: {
        group: 'hooks.example',
        scope: 'Namespaced',
        names: { plural: 'boxes', kind: 'Box' },
        versions: [version('v1', true), version('v2', false)],
      },
    },
  });
  const boxes = `/apis/hooks.example/v1/namespaces/${space}/boxes`;
  await server.until(async () => (await server.send('GET', boxes)).status === 200);
  hooks.set('/boxes', ({ object }) =>
    patch(
      { op: 'add', path: '/spec/size', value: 2 },
      {
        op: 'add',
        path: '/metadata/labels',
        value: { seen: String((object as { readonly apiVersion?: string }).apiVersion).replace('/', '.') },
      },
    ),
  );
  const stop = await configure(
    'Mutating',
    'boxes',
    hook('boxes', {
      rules: [{ operations: ['CREATE'], apiGroups: ['hooks.example'], apiVersions: ['v2'], resources: ['boxes'] }],
    }),
  );
  const made = await server.send('POST', boxes, {
    body: { apiVersion: 'hooks.example/v1', kind: 'Box', metadata: { name: 'b' }, spec: { size: 1 } },
  });
  expect(made).toMatchObject({
    status: 201,
    body: { apiVersion: 'hooks.example/v1', metadata: { labels: { seen: 'hooks.example.v2' } }, spec: { size: 2 } },
  });
  await stop();
});

test('a connection cannot be patched', async () => {
  hooks.set('/exec', () => patch({ op: 'add', path: '/container', value: 'other' }));
  const stop = await configure(
    'Mutating',
    'connections',
    hook('exec', { rules: [{ ...rule, operations: ['CONNECT'], resources: ['pods/exec'] }] }),
  );
  expect((await server.send('POST', `/api/v1/namespaces/${space}/pods/p/exec?command=ls`)).body['message']).toContain(
    'attempted to modify the object, which is not supported for this operation',
  );
  await stop();
});

test('the audit log records which webhook changed the object, and the patch where bodies are recorded', async () => {
  const hooksOf = webhooksOf(
    {
      metadata: { uid: 'u' },
      webhooks: [
        {
          name: 'a.b.c',
          sideEffects: 'None',
          rules: [rule],
          clientConfig: { url: 'https://x' },
          admissionReviewVersions: ['v1'],
        },
        {
          name: 'd.e.f',
          failurePolicy: 'Ignore',
          sideEffects: 'None',
          rules: [rule],
          clientConfig: { url: 'https://y' },
          admissionReviewVersions: ['v1'],
        },
      ],
    },
    'c',
  );
  const client = {
    call: ({ url }: { readonly url?: string }, review: { readonly [key: string]: unknown }) => {
      if (url === 'https://y')
        return Promise.reject(new WebhookError('timeout', 'Post "https://y/?timeout=10s": context deadline exceeded'));
      return Promise.resolve({
        kind: 'AdmissionReview',
        apiVersion: 'admission.k8s.io/v1',
        response: {
          uid: (review['request'] as { uid: string }).uid,
          allowed: true,
          auditAnnotations: { k: 'v' },
          ...patch({ op: 'add', path: '/data', value: { secret: 'x' } }),
        },
      });
    },
  };
  const reported: [string, string, string | undefined][] = [];
  const user = { name: 'u', uid: '', groups: [], extra: {} };
  const plugin = new MutatingWebhooks(
    new Configurations({
      stored: { all: [hooksOf], synced: true, waitForSync: () => Promise.resolve() },
      manifests: undefined,
      exempt: [],
      skipsReviews: false,
      clock: new VirtualClock(),
    }),
    {
      client,
      random: { uuid: () => 'id' },
      table: new ResourceTable(behaviorOf, defaultFeatures),
      storage: server.storage,
      clock: { monotonicMs: () => 0 },
      logger: { warn: () => undefined },
      authorizer: {},
    } as never,
  );
  await plugin.mutate({
    operation: 'CREATE',
    user,
    group: '',
    version: 'v1',
    kind: 'ConfigMap',
    resource: 'configmaps',
    subresource: '',
    namespace: 'n',
    name: 'a',
    dryRun: false,
    warn: () => undefined,
    annotate: (...line: unknown[]) => {
      reported.push(line as never);
    },
    object: { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: 'a' } },
  });
  expect(reported).toEqual([
    ['a.b.c/k', 'v'],
    [
      'patch.webhook.admission.k8s.io/round_0_index_0',
      '{"configuration":"c","webhook":"a.b.c","patch":[{"op":"add","path":"/data","value":{"secret":"x"}}],"patchType":"JSONPatch"}',
      'content',
    ],
    ['mutation.webhook.admission.k8s.io/round_0_index_0', '{"configuration":"c","webhook":"a.b.c","mutated":true}'],
    ['failed-open.mutating.webhook.admission.k8s.io/round_0_index_1', 'd.e.f'],
    ['mutation.webhook.admission.k8s.io/round_0_index_1', '{"configuration":"c","webhook":"d.e.f","mutated":false}'],
  ]);
});

// Tekton reports a failed resolution this way: decoding drops the null of a required field, and its webhook restores it.
test('validation sees the nulls that a webhook adds to a custom resource, and a read does not', async () => {
  const properties = { source: { 'x-kubernetes-preserve-unknown-fields': true }, size: { type: 'integer' } };
  const openAPIV3Schema = { type: 'object', required: ['source'], properties };
  await server.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    body: {
      metadata: { name: 'resolutions.nulls.example' },
      spec: {
        group: 'nulls.example',
        scope: 'Namespaced',
        names: { plural: 'resolutions', kind: 'Resolution' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    },
  });
  const resolutions = `/apis/nulls.example/v1/namespaces/${space}/resolutions`;
  await server.until(async () => (await server.send('GET', resolutions)).status === 200);
  hooks.set('/nulls', ({ name }) => patch({ op: 'add', path: `/${name}`, value: null }));
  const rules = [{ ...rule, apiGroups: ['nulls.example'], resources: ['resolutions'] }];
  const remove = await configure('Mutating', 'nulls', hook('nulls', { rules }));
  const create = (name: string, source: object | null): Promise<Reply> =>
    server.send('POST', resolutions, {
      body: { apiVersion: 'nulls.example/v1', kind: 'Resolution', metadata: { name }, source },
    });
  const created = await create('source', null);
  expect(created.status).toBe(201);
  expect(created.body).not.toHaveProperty('source');
  expect((await create('size', {})).status).toBe(422);
  await remove();
});
