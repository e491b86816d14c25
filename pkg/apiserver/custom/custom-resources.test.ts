import type { LiveServer } from './testdata/live-server.ts';
import { apply, crds, definer, merge, messageOf, spec, startWithNamespace, thing } from './testdata/things.ts';

let server: LiveServer;
const define = definer(() => server);
beforeAll(async () => {
  server = await startWithNamespace();
});
afterAll(() => server.stop());

test('a custom resource is served and published in discovery and OpenAPI until its CRD is deleted', async () => {
  const group = 'life.example.com';
  const etag = (
    await server.send('GET', '/apis', {
      headers: { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' },
    })
  ).headers['etag'];
  const things = await define(
    group,
    { ...spec({ a: { type: 'string', description: 'the letter' } }), description: 'A thing.' },
    {
      names: { shortNames: ['th'], categories: ['all'] },
      version: {
        subresources: {
          status: {},
          scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' },
        },
      },
    },
  );
  const aggregated = await server.send('GET', '/apis', {
    headers: { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' },
  });
  expect(aggregated.headers['etag']).not.toBe(etag);
  const item = (
    aggregated.body['items'] as {
      readonly metadata: { readonly name?: string };
      readonly versions: readonly object[];
    }[]
  ).find(({ metadata }) => metadata.name === group);
  expect(item?.versions).toMatchObject([
    {
      version: 'v1',
      resources: [
        {
          resource: 'things',
          responseKind: { group, version: 'v1', kind: 'Thing' },
          scope: 'Namespaced',
          shortNames: ['th'],
          categories: ['all'],
          subresources: [
            { subresource: 'status', responseKind: { group, version: 'v1', kind: 'Thing' } },
            { subresource: 'scale', responseKind: { group: 'autoscaling', version: 'v1', kind: 'Scale' } },
          ],
        },
      ],
    },
  ]);
  expect((await server.send('GET', `/apis/${group}`)).body).toMatchObject({
    kind: 'APIGroup',
    name: group,
    preferredVersion: { version: 'v1' },
  });
  expect((await server.send('GET', '/')).text).toContain(`/apis/${group}/v1`);
  const index = (await server.send('GET', '/openapi/v3')).body['paths'] as Record<
    string,
    { readonly serverRelativeURL: string }
  >;
  const document = await server.send('GET', index[`apis/${group}/v1`]?.serverRelativeURL ?? '');
  expect(document.text).toContain('the letter');
  expect(Object.keys(document.body['paths'] as object)).toContain(
    `/apis/${group}/v1/namespaces/{namespace}/things/{name}/scale`,
  );
  const v2 = await server.send('GET', '/openapi/v2');
  expect((v2.body['definitions'] as Record<string, unknown>)['com.example.life.v1.Thing']).toMatchObject({
    properties: { metadata: { $ref: '#/definitions/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta' } },
  });
  expect(
    (await server.send('POST', things, { body: thing(group, 'x', { spec: { a: 'b', unknown: 1 } }) })).body,
  ).toMatchObject({ kind: 'Thing', metadata: { generation: 1 }, spec: { a: 'b' } });
  expect((await server.send('DELETE', `${crds}/things.${group}`)).body).toMatchObject({
    metadata: { finalizers: ['customresourcecleanup.apiextensions.k8s.io'] },
  });
  await server.until(`${crds}/things.${group}`, ({ status }) => status === 404);
  expect(await server.send('GET', things)).toMatchObject({
    status: 404,
    body: { kind: 'Status', message: '404 page not found' },
  });
  expect((await server.send('GET', `/apis/${group}`)).status).toBe(404);
  expect((await server.send('GET', '/openapi/v3')).text).not.toContain(group);
});

test('unknown fields are rejected, warned about or dropped, according to fieldValidation', async () => {
  const group = 'fields.example.com';
  const things = await define(
    group,
    spec({ a: { type: 'string' }, keep: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }),
  );
  const body = thing(group, 'x', { spec: { a: 'b', bogus: 2, keep: { z: 1 } }, top: 1 });
  expect(await server.send('POST', `${things}?fieldValidation=Strict`, { body })).toMatchObject({
    status: 400,
    body: {
      message:
        'Thing in version "v1" cannot be handled as a Thing: strict decoding error: unknown field "spec.bogus", unknown field "top"',
    },
  });
  const warned = await server.send('POST', `${things}?dryRun=All`, { body });
  expect(warned.headers['warning']).toBe('299 - "unknown field \\"spec.bogus\\"", 299 - "unknown field \\"top\\""');
  expect(warned.body).toMatchObject({ spec: { a: 'b', keep: { z: 1 } } });
  expect(
    (await server.send('POST', `${things}?dryRun=All&fieldValidation=Ignore`, { body })).headers['warning'],
  ).toBeUndefined();
  const twice = await server.send('POST', `${things}?fieldValidation=Strict`, {
    body: `{"apiVersion":"${group}/v1","kind":"Thing","metadata":{"name":"x","bad":1},"spec":{"a":"1","a":"2"}}`,
  });
  expect(messageOf(twice)).toBe(
    'Thing in version "v1" cannot be handled as a Thing: strict decoding error: duplicate field "spec.a", unknown field "metadata.bad"',
  );
  await server.send('POST', things, { body: thing(group, 'y') });
  const patched = await server.send('PATCH', `${things}/y?fieldValidation=Strict`, {
    body: { spec: { bogus: 1 } },
    headers: merge,
  });
  expect([
    patched.status,
    String(messageOf(patched)).endsWith('strict decoding error: unknown field "spec.bogus"'),
  ]).toEqual([422, true]);
});

test('a field called __proto__ is an ordinary field', async () => {
  const group = 'proto.example.com';
  const things = await define(
    group,
    JSON.parse(
      '{"type":"object","properties":{"spec":{"type":"object","properties":{"__proto__":{"type":"string"},"constructor":{"type":"integer"}}}}}',
    ) as object,
  );
  const made = await server.send('POST', things, {
    body: `{"apiVersion":"${group}/v1","kind":"Thing","metadata":{"name":"x","labels":{"constructor":"2"},"annotations":{"toString":"3"}},"spec":{"__proto__":"s","constructor":5}}`,
  });
  expect([made.status, made.text.includes('"__proto__":"s"')]).toEqual([201, true]);
  const wrong = await server.send('POST', things, {
    body: `{"apiVersion":"${group}/v1","kind":"Thing","metadata":{"name":"y"},"spec":{"__proto__":1}}`,
  });
  expect(messageOf(wrong)).toBe(
    'Thing.proto.example.com "y" is invalid: spec.__proto__: Invalid value: "integer": spec.__proto__ in body must be of type string: "integer"',
  );
});

test('status and scale are separate subresources', async () => {
  const group = 'doors.example.com';
  const things = await define(
    group,
    {
      type: 'object',
      properties: {
        spec: { type: 'object', properties: { replicas: { type: 'integer' }, a: { type: 'string' } } },
        status: {
          type: 'object',
          properties: { replicas: { type: 'integer' }, selector: { type: 'string' }, up: { type: 'boolean' } },
        },
      },
    },
    {
      version: {
        subresources: {
          status: {},
          scale: {
            specReplicasPath: '.spec.replicas',
            statusReplicasPath: '.status.replicas',
            labelSelectorPath: '.status.selector',
          },
        },
      },
    },
  );
  const made = await server.send('POST', things, {
    body: thing(group, 'x', { spec: { replicas: 3 }, status: { up: true } }),
  });
  expect(made.body['status']).toBeUndefined();
  const updated = await server.send('PATCH', `${things}/x/status`, {
    body: { metadata: { labels: { a: 'b' } }, spec: { replicas: 9 }, status: { replicas: 1, selector: 'a=b' } },
    headers: merge,
  });
  expect(updated.body).toMatchObject({
    metadata: { generation: 1 },
    spec: { replicas: 3 },
    status: { replicas: 1, selector: 'a=b' },
  });
  expect((updated.body['metadata'] as Record<string, unknown>)['labels']).toBeUndefined();
  expect((updated.body['metadata'] as Record<string, unknown>)['managedFields']).toMatchObject([
    { manager: 'unknown' },
    { subresource: 'status', fieldsV1: { 'f:status': { 'f:replicas': {} } } },
  ]);
  expect((await server.send('GET', `${things}/x/scale`)).body).toMatchObject({
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    spec: { replicas: 3 },
    status: { replicas: 1, selector: 'a=b' },
  });
  expect(
    (await server.send('PATCH', `${things}/x/scale`, { body: { spec: { replicas: 5 } }, headers: merge })).body,
  ).toMatchObject({ spec: { replicas: 5 } });
  expect((await server.send('GET', `${things}/x`)).body).toMatchObject({
    metadata: { generation: 2 },
    spec: { replicas: 5 },
  });
  const wrong = await server.send('PATCH', `${things}/x/status`, { body: { status: { up: 'no' } }, headers: merge });
  expect(messageOf(wrong)).toBe(
    'Thing.doors.example.com "x" is invalid: status.up: Invalid value: "string": up in body must be of type boolean: "string"',
  );
  expect(
    messageOf(await server.send('PATCH', `${things}/x`, { body: { spec: { replicas: -1 } }, headers: merge })),
  ).toBe('Thing.doors.example.com "x" is invalid: .spec.replicas: Invalid value: -1: should be a non-negative integer');
  expect(
    messageOf(await server.send('PATCH', `${things}/x/scale`, { body: { spec: { replicas: -1 } }, headers: merge })),
  ).toBe('Thing.doors.example.com "x" is invalid: .spec.replicas: Invalid value: -1: should be a non-negative integer');
});

test('an object without a replicas field can be scaled, without knowing its resourceVersion', async () => {
  const group = 'unset.example.com';
  const things = await define(group, spec({ replicas: { type: 'integer' } }), {
    version: {
      subresources: { scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
    },
  });
  await server.send('POST', things, { body: thing(group, 'x') });
  expect(messageOf(await server.send('GET', `${things}/x/scale`))).toBe(
    'Internal error occurred: the spec replicas field ".spec.replicas" does not exist',
  );
  expect(messageOf(await server.send('PATCH', `${things}/x/scale`, { body: {}, headers: merge }))).toBe(
    'the spec replicas field ".spec.replicas" cannot be empty',
  );
  expect(
    (await server.send('PATCH', `${things}/x/scale`, { body: { spec: { replicas: 2 } }, headers: merge })).body,
  ).toMatchObject({ spec: { replicas: 2 } });
  expect(
    (
      await server.send('PUT', `${things}/x/scale`, {
        body: { apiVersion: 'autoscaling/v1', kind: 'Scale', metadata: { name: 'x' }, spec: { replicas: 3 } },
      })
    ).body,
  ).toMatchObject({ spec: { replicas: 3 } });
});

test('a patch has the version of its path, and a type that custom kinds support', async () => {
  const group = 'speaks.example.com';
  const schema = { openAPIV3Schema: spec({ a: { type: 'string' } }) };
  const things = await define(
    group,
    {},
    {
      versions: [
        { name: 'v1', served: true, storage: true, schema },
        { name: 'v1beta1', served: true, storage: false, schema },
      ],
    },
  );
  await server.send('POST', things, { body: thing(group, 'x') });
  const patch = async (body: object, headers = merge): Promise<unknown> =>
    messageOf(await server.send('PATCH', `${things}/x`, { body, headers }));
  const versionProblem = `Invalid value: "${group}/v1beta1": must be ${group}/v1`;
  expect(await patch({ apiVersion: `${group}/v1beta1` })).toBe(
    `Thing.${group} "x" is invalid: apiVersion: ${versionProblem}`,
  );
  expect(await patch({ apiVersion: `${group}/v1beta1`, kind: 'Other' })).toBe(
    `Other.${group} "x" is invalid: [kind: Invalid value: "Other": must be Thing, apiVersion: ${versionProblem}]`,
  );
  expect(await patch({ apiVersion: null })).toBe(
    "Internal error occurred: Object 'apiVersion' is missing in 'unstructured object has no version'",
  );
  const taken =
    'the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml';
  expect(await patch({}, { 'content-type': 'text/plain' })).toBe(taken);
  expect(await patch({}, { 'content-type': 'application/strategic-merge-patch+json' })).toBe(taken);
});

test('unsupported paths and verbs of a custom kind', async () => {
  const group = 'absent.example.com';
  const things = await define(group, { type: 'object' });
  expect(await server.send('GET', `${things}/x/status`)).toMatchObject({
    status: 404,
    body: { message: 'things.absent.example.com "x" not found' },
  });
  expect(await server.send('PUT', things, { body: thing(group, 'x') })).toMatchObject({
    status: 400,
    body: { message: 'name must be provided', reason: 'BadRequest' },
  });
  expect(await server.send('HEAD', things)).toMatchObject({ status: 200, text: '' });
  expect((await server.send('POST', `${things}/other`, { body: thing(group, 'x') })).body['metadata']).toMatchObject({
    name: 'x',
  });
  expect(await server.send('GET', `/apis/${group}/v2/things`)).toMatchObject({
    status: 404,
    body: { kind: 'Status', message: '404 page not found' },
  });
  expect(await server.send('GET', `/apis/${group}/v1/others`)).toMatchObject({
    status: 404,
    body: { kind: 'Status', message: '404 page not found' },
  });
  expect(
    await server.send('GET', things, { headers: { accept: 'application/vnd.kubernetes.protobuf' } }),
  ).toMatchObject({ status: 406 });
  expect(messageOf(await server.send('GET', things, { headers: { accept: 'text/html' } }))).toBe(
    'only the following media types are accepted: application/json, application/yaml',
  );
  expect(
    (await server.send('GET', things, { headers: { accept: 'application/vnd.kubernetes.protobuf,application/json' } }))
      .headers['content-type'],
  ).toBe('application/json');
  expect(
    (
      await server.send('GET', things, {
        headers: { accept: 'application/vnd.kubernetes.protobuf;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' },
      })
    ).headers['content-type'],
  ).toBe('application/vnd.kubernetes.protobuf');
  expect(
    (
      await server.send('POST', things, {
        body: 'k8s\0',
        headers: { 'content-type': 'application/vnd.kubernetes.protobuf' },
      })
    ).status,
  ).toBe(415);
  expect(
    (
      await server.send('PATCH', `${things}/x`, {
        body: {},
        headers: { 'content-type': 'application/strategic-merge-patch+json' },
      })
    ).status,
  ).toBe(415);
});

test('columns by path, type and priority; ages of dates; empty cells for missing values', async () => {
  const group = 'columns.example.com';
  const things = await define(
    group,
    spec({
      n: { type: 'integer' },
      when: { type: 'string', format: 'date-time' },
      list: {
        type: 'array',
        items: { type: 'object', properties: { type: { type: 'string' }, status: { type: 'string' } } },
      },
    }),
    {
      version: {
        additionalPrinterColumns: [
          { name: 'N', type: 'integer', jsonPath: '.spec.n' },
          { name: 'Ready', type: 'string', jsonPath: '.spec.list[?(@.type=="Ready")].status', description: 'is it' },
          { name: 'When', type: 'date', jsonPath: '.spec.when', priority: 1 },
          { name: 'All', type: 'string', jsonPath: '.spec.list' },
        ],
      },
    },
  );
  await server.send('POST', things, {
    body: thing(group, 'x', {
      spec: {
        n: 3,
        when: '2020-01-01T00:00:00Z',
        list: [
          { type: 'Other', status: 'no' },
          { type: 'Ready', status: 'yes' },
        ],
      },
    }),
  });
  await server.send('POST', things, { body: thing(group, 'y') });
  const table = await server.send('GET', things, {
    headers: { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' },
  });
  expect(table.body).toMatchObject({
    columnDefinitions: [
      { name: 'Name', format: 'name' },
      { name: 'N', type: 'integer' },
      { name: 'Ready', description: 'is it' },
      { name: 'When', priority: 1 },
      { name: 'All' },
    ],
    rows: [
      {
        cells: [
          'x',
          3,
          'yes',
          expect.stringMatching(/^\d+y/),
          '[{"status":"no","type":"Other"},{"status":"yes","type":"Ready"}]',
        ],
      },
      { cells: ['y', null, null, null, null] },
    ],
  });
});

test('an update is not rejected for invalid fields that it does not change', async () => {
  const group = 'ratchet.example.com';
  const things = await define(
    group,
    spec({
      a: { type: 'string' },
      b: { type: 'string' },
      m: {
        type: 'array',
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['k'],
        items: { type: 'object', required: ['k'], properties: { k: { type: 'string' }, v: { type: 'string' } } },
      },
    }),
  );
  await server.send('POST', things, {
    body: thing(group, 'x', { spec: { a: 'long text', b: '1', m: [{ k: 'one', v: 'long text' }] } }),
  });
  const limited = spec({
    a: { type: 'string', maxLength: 3 },
    b: { type: 'string' },
    m: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['k'],
      items: {
        type: 'object',
        required: ['k'],
        properties: { k: { type: 'string' }, v: { type: 'string', maxLength: 3 } },
      },
    },
  });
  await server.send('PATCH', `${crds}/things.${group}`, {
    body: [{ op: 'replace', path: '/spec/versions/0/schema/openAPIV3Schema', value: limited }],
    headers: { 'content-type': 'application/json-patch+json' },
  });
  await server.until(`${things}/absent`, ({ status }) => status === 404);
  expect(
    (
      await server.send('PATCH', `${things}/x`, {
        body: {
          spec: {
            b: '2',
            m: [
              { k: 'two', v: 'ok' },
              { k: 'one', v: 'long text' },
            ],
          },
        },
        headers: merge,
      })
    ).status,
  ).toBe(200);
  expect(messageOf(await server.send('PATCH', `${things}/x`, { body: { spec: { a: 'other' } }, headers: merge }))).toBe(
    'Thing.ratchet.example.com "x" is invalid: spec.a: Too long: may not be more than 3 bytes',
  );
  expect(
    messageOf(
      await server.send('PATCH', `${things}/x`, {
        body: { spec: { m: [{ k: 'one', v: 'changed' }] } },
        headers: merge,
      }),
    ),
  ).toBe('Thing.ratchet.example.com "x" is invalid: spec.m[0].v: Too long: may not be more than 3 bytes');
});

test('lists as sets or maps, and embedded resources', async () => {
  const group = 'lists.example.com';
  const things = await define(
    group,
    spec({
      set: { type: 'array', 'x-kubernetes-list-type': 'set', items: { type: 'string' } },
      map: {
        type: 'array',
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['k'],
        items: { type: 'object', required: ['k'], properties: { k: { type: 'string' } } },
      },
      e: { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
    }),
  );
  const reply = await server.send('POST', things, {
    body: thing(group, 'x', {
      spec: {
        set: ['a', 'b', 'a', 'a'],
        map: [{ k: '1' }, { k: '1' }],
        e: { metadata: { labels: { 'a b': 'c' }, unknown: 1 } },
      },
    }),
  });
  expect(
    (
      reply.body['details'] as { readonly causes: readonly { readonly field: string; readonly message: string }[] }
    ).causes.map(({ field, message }) => `${field}: ${message.slice(0, 40)}`),
  ).toEqual([
    'spec.e.apiVersion: Required value',
    'spec.e.kind: Required value',
    'spec.e.metadata.labels: Invalid value: "a b": name part must con',
    'spec.map[1]: Duplicate value: {"k":"1"}',
    'spec.set[2]: Duplicate value: "a"',
  ]);
  expect(
    (
      await server.send('POST', things, {
        body: thing(group, 'y', {
          spec: { e: { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { any: 1 } } },
        }),
      })
    ).status,
  ).toBe(201);
  const embedded = async (e: object): Promise<unknown> =>
    messageOf(await server.send('POST', things, { body: thing(group, 'z', { spec: { e } }) }));
  expect(await embedded({ apiVersion: 5, kind: 'Pod' })).toBe(
    'Thing in version "v1" cannot be handled as a Thing: spec.e.apiVersion: Invalid value: 5: must be a string',
  );
  expect(await embedded({ apiVersion: 'v1', kind: 'Pod', metadata: { labels: { a: 5 } } })).toBe(
    'Thing in version "v1" cannot be handled as a Thing: spec.e.metadata: Invalid value: {"labels":{"a":5}}: json: cannot unmarshal number into Go struct field ObjectMeta.labels of type string',
  );
  expect(await embedded({ apiVersion: 'a/b/c', kind: '' })).toBe(
    'Thing.lists.example.com "z" is invalid: [spec.e.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c, spec.e.kind: Invalid value: "": must not be empty]',
  );
});

test('an apply in one version and an update in another are tracked together', async () => {
  const group = 'versions.example.com';
  const schema = { openAPIV3Schema: spec({ a: { type: 'string' }, b: { type: 'string', default: 'x' } }) };
  const things = await define(
    group,
    {},
    {
      versions: [
        { name: 'v1', served: true, storage: true, schema },
        { name: 'v1beta1', served: true, storage: false, deprecated: true, schema },
      ],
    },
  );
  const beta = things.replace('/v1/', '/v1beta1/');
  const made = await server.send('PATCH', `${beta}/x?fieldManager=one`, {
    body: thing(group, 'x', { spec: { a: '1' } }, 'v1beta1'),
    headers: apply,
  });
  expect(made).toMatchObject({
    status: 201,
    body: { apiVersion: `${group}/v1beta1`, spec: { a: '1', b: 'x' } },
    headers: { warning: `299 - "${group}/v1beta1 Thing is deprecated; use ${group}/v1 Thing"` },
  });
  expect((await server.send('GET', `${things}/x`)).body).toMatchObject({ apiVersion: `${group}/v1`, spec: { a: '1' } });
  expect(
    messageOf(
      await server.send('PATCH', `${things}/x?fieldManager=two`, {
        body: thing(group, 'x', { spec: { a: '2' } }),
        headers: apply,
      }),
    ),
  ).toBe(`Apply failed with 1 conflict: conflict with "one": .spec.a`);
  const watched = await server.send('GET', `${beta}?watch=true&timeoutSeconds=1`);
  expect(JSON.parse(watched.text.split('\n')[0] ?? '')).toMatchObject({
    type: 'ADDED',
    object: { apiVersion: `${group}/v1beta1`, kind: 'Thing' },
  });
});
