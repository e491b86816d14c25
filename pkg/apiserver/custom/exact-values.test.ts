import { startLiveServer, type LiveServer, type Reply } from './testdata/live-server.ts';

/** Values of custom objects that JavaScript or JSON cannot represent directly, in every kind of request. */

let server: LiveServer;
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const samples = '/apis/example.org/v1/namespaces/n/samples';
const [most, least] = [9223372036854775807n, -9223372036854775808n];

const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      'x-kubernetes-validations': [
        { rule: '!has(oldSelf.size) || self.size >= oldSelf.size', message: 'size may only grow' },
        { rule: '!has(self.size) || self.size - 1 < self.size', message: 'is a number of 64 bits' },
      ],
      properties: {
        replicas: { type: 'integer' },
        size: { type: 'integer', format: 'int64' },
        small: { type: 'integer', format: 'int32' },
        ratio: { type: 'number' },
        limited: { type: 'integer', minimum: 5, maximum: 9007199254740992, multipleOf: 4 },
        chosen: { type: 'integer', enum: [most, 5] },
        given: { type: 'integer', default: most },
        port: { 'x-kubernetes-int-or-string': true },
        since: { type: 'string', format: 'date-time' },
        hosts: { type: 'array', items: { type: 'string' } },
        word: { type: 'string', pattern: '^(?i)(on|off)$' },
        posix: { type: 'string', pattern: '^[[:alnum:]]+\\z' },
        letters: { type: 'string', pattern: '^\\pL+$', maxLength: 3 },
        constructor: { type: 'string' },
        amount: {
          type: 'string',
          pattern:
            '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
        },
        free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
      },
    },
    status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true, properties: { phase: { type: 'string' } } },
  },
};

beforeAll(async () => {
  server = await startLiveServer();
  await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: 'n' } } });
  const made = await server.send('POST', crds, {
    body: {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'samples.example.org' },
      spec: {
        group: 'example.org',
        scope: 'Namespaced',
        names: { plural: 'samples', kind: 'Sample' },
        versions: [
          {
            name: 'v1',
            served: true,
            storage: true,
            schema: { openAPIV3Schema: schema },
            subresources: {
              status: {},
              scale: {
                specReplicasPath: '.spec.replicas',
                statusReplicasPath: '.status.replicas',
                labelSelectorPath: '.status.selector',
              },
            },
            selectableFields: [{ jsonPath: '.spec.size' }],
            additionalPrinterColumns: [
              { name: 'Size', type: 'integer', jsonPath: '.spec.size' },
              { name: 'Since', type: 'date', jsonPath: '.spec.since' },
              { name: 'Hosts', type: 'string', jsonPath: '.spec.hosts[*]' },
            ],
          },
        ],
      },
    },
  });
  expect([made.status, made.body['message']]).toEqual([201, undefined]);
  await server.until(`${crds}/samples.example.org`, ({ text }) => text.includes('InitialNamesAccepted'));
});

afterAll(() => server.stop());

const sample = (name: string, spec: object): object => ({
  apiVersion: 'example.org/v1',
  kind: 'Sample',
  metadata: { name },
  spec,
});
const create = (name: string, spec: object): Promise<Reply> =>
  server.send('POST', samples, { body: sample(name, spec) });
const patch = (name: string, type: string, body: unknown, query = ''): Promise<Reply> =>
  server.send('PATCH', `${samples}/${name}${query}`, { body, headers: { 'content-type': `application/${type}` } });
const specOf = (reply: Reply): unknown => reply.body['spec'];

describe('64-bit integers', () => {
  const free = { 'retention.ms': most, list: [least, { deep: 9007199254740993n }], '10': 1, '9': 2 };
  const kept = { size: most, given: most, free };

  test('are stored and returned exactly, in JSON and YAML', async () => {
    const made = await create('big', { size: most, free });
    expect([made.status, specOf(made)]).toEqual([201, kept]);
    expect(made.text).toContain(
      '"free":{"10":1,"9":2,"list":[-9223372036854775808,{"deep":9007199254740993}],"retention.ms":9223372036854775807}',
    );
    expect((await server.send('GET', samples)).text).toContain('"size":9223372036854775807');
    const yaml = await server.send('GET', `${samples}/big`, { headers: { accept: 'application/yaml' } });
    expect(yaml.text).toContain('    retention.ms: 9223372036854775807\n');
    const again = await server.send('POST', `${samples}?dryRun=All`, {
      body: yaml.text.replace('name: big', 'name: again').replace(/ {2}resourceVersion.*\n/, ''),
      headers: { 'content-type': 'application/yaml' },
    });
    expect([again.status, specOf(again)]).toEqual([201, kept]);
  });

  test('are preserved by patches of every type, and can be tested and compared', async () => {
    expect(specOf(await patch('big', 'merge-patch+json', { metadata: { labels: { a: 'b' } } }))).toEqual(kept);
    expect(
      (
        await patch('big', 'json-patch+json', [
          { op: 'test', path: '/spec/size', value: most - 1n },
          { op: 'add', path: '/spec/word', value: 'on' },
        ])
      ).status,
    ).toBe(422);
    expect(
      specOf(
        await patch('big', 'json-patch+json', [
          { op: 'test', path: '/spec/size', value: most },
          { op: 'copy', from: '/spec/size', path: '/spec/free/copy' },
        ]),
      ),
    ).toEqual({ ...kept, free: { ...free, copy: most } });
    expect(specOf(await patch('big', 'merge-patch+json', { spec: { free: { copy: null } } }))).toEqual(kept);
    const applied = await patch(
      'big',
      'apply-patch+yaml',
      'apiVersion: example.org/v1\nkind: Sample\nmetadata: {name: big}\nspec: {free: {retention.ms: 9223372036854775807, other: -9223372036854775808}}\n',
      '?fieldManager=me',
    );
    expect([applied.status, specOf(applied)]).toEqual([200, { ...kept, free: { ...free, other: least } }]);
    const { resourceVersion } = applied.body['metadata'] as { readonly resourceVersion: string };
    const same = await patch('big', 'merge-patch+json', { spec: { size: most } });
    expect(same.body['metadata']).toMatchObject({ resourceVersion });
  });

  test('are validated exactly', async () => {
    const checked = async (spec: object): Promise<unknown> =>
      (await server.send('POST', `${samples}?dryRun=All`, { body: sample('x', spec) })).body['message'] ?? 'fine';
    expect(await checked({ chosen: most })).toBe('fine');
    expect(await checked({ chosen: most - 1n })).toContain(
      'spec.chosen: Unsupported value: 9223372036854775806: supported values: "9223372036854775807", "5"',
    );
    expect(await checked({ small: 2147483648 })).toContain(
      'Checked value must be of type integer with format int32 in spec.small',
    );
    expect(await checked({ limited: most })).toContain(
      'spec.limited: Invalid value: 9223372036854775807: spec.limited in body should be less than or equal to 9007199254740992',
    );
    expect(await checked({ limited: 6 })).toContain('spec.limited in body should be a multiple of 4');
    expect(await checked({ size: 1e19 })).toContain(
      'spec.size: Invalid value: "float64": spec.size in body must be of type int64: "float64"',
    );
    expect(await checked({ size: least })).toContain('integer overflow evaluating rule: is a number of 64 bits');
    expect((await patch('big', 'merge-patch+json', { spec: { size: most - 1n } })).body['message']).toContain(
      'size may only grow',
    );
  });

  test('are shown in columns, selected by, and watched', async () => {
    const table = await server.send('GET', samples, {
      headers: { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' },
    });
    expect(table.text).toContain('"cells":["big",9223372036854775807,null,null]');
    expect(
      (await server.send('GET', `${samples}?fieldSelector=spec.size%3D9223372036854775807`)).body['items'],
    ).toHaveLength(1);
    expect(
      (await server.send('GET', `${samples}?fieldSelector=spec.size%3D9223372036854775806`)).body['items'],
    ).toHaveLength(0);
    expect((await server.send('GET', `${samples}?watch=true&timeoutSeconds=1`)).text).toContain(
      '"size":9223372036854775807',
    );
  });

  test('larger ones are doubles, written as Go writes them', async () => {
    const made = await server.send('POST', `${samples}?dryRun=All`, {
      body: '{"apiVersion":"example.org/v1","kind":"Sample","metadata":{"name":"x"},"spec":{"free":{"a":9223372036854775808,"b":1e21,"c":0.0000001,"d":1.0,"e":1e3}}}',
    });
    expect(made.text).toContain('"free":{"a":9223372036854776000,"b":1e+21,"c":1e-7,"d":1,"e":1000}');
  });
});

test('strings are escaped as Go escapes them', async () => {
  const made = await create('texts', { free: { text: '<a href="x">&\u2028\u0001', bad: 0 } });
  expect(made.text).toContain('"text":"\\u003ca href=\\"x\\"\\u003e\\u0026\\u2028\\u0001"');
});

test.each([
  ['word', 'ON', 'maybe'],
  ['posix', 'aZ9', 'a9\n'],
  ['letters', 'äöü', 'a1'],
  ['letters', 'абв', 'абвг'],
  ['constructor', 'x', 5],
  ['amount', '1.5Gi', '1.5Gb'],
  ['since', '2026-01-01T00:00:00Z', 'yesterday'],
  ['port', 'http', true],
  ['port', 80, 1.5],
])('spec.%s may be %j and not %j', async (name, good, bad) => {
  const send = (value: unknown): Promise<Reply> =>
    server.send('POST', `${samples}?dryRun=All`, { body: sample('x', { [name]: value }) });
  const [taken, rejected] = [await send(good), await send(bad)];
  expect([taken.status, taken.body['message'], rejected.status]).toEqual([201, undefined, 422]);
  expect(rejected.body['message']).toContain(`spec.${name}`);
});

test('columns show the age of a date, and the first of several values', async () => {
  await create('columns', { size: 3, since: '2020-01-01T00:00:00Z', hosts: ['a.example', 'b.example'] });
  const table = await server.send('GET', `${samples}/columns`, {
    headers: { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' },
  });
  expect(table.text).toMatch(/"cells":\["columns",3,"\d+y\d*d?","a\.example"\]/);
});

test('the scale is read and written at its paths', async () => {
  await create('scaled', { replicas: 2 });
  const scaled = await server.send('PATCH', `${samples}/scaled/scale`, {
    body: { spec: { replicas: 3 } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect([scaled.status, scaled.body['spec']]).toEqual([200, { replicas: 3 }]);
});

test('the status is validated separately', async () => {
  const rejected = await server.send('PATCH', `${samples}/scaled/status`, {
    body: { status: { phase: 5 } },
    headers: { 'content-type': 'application/merge-patch+json' },
  });
  expect([rejected.status, rejected.body['message']]).toEqual([
    422,
    expect.stringContaining('status.phase: Invalid value: "integer": phase in body must be of type string: "integer"'),
  ]);
});

test('a dry run accepts objects that only storage rejects', async () => {
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'm', resourceVersion: '5', generation: 7 } };
  const dry = await server.send('POST', '/api/v1/namespaces/n/configmaps?dryRun=All', { body });
  expect([dry.status, dry.body['metadata']]).toEqual([
    201,
    expect.objectContaining({ resourceVersion: '5', generation: 7 }),
  ]);
  expect((await server.send('POST', '/api/v1/namespaces/n/configmaps', { body })).status).toBe(500);
});

test('unknown fields in YAML are reported in the order of the fields', async () => {
  const made = await server.send('POST', '/api/v1/namespaces/n/configmaps?dryRun=All', {
    body: 'apiVersion: v1\nzeta: 1\nkind: ConfigMap\nmetadata: {name: m, b: 1, a: 1}\nalpha: 1\n',
    headers: { 'content-type': 'application/yaml' },
  });
  expect(made.headers['warning']).toBe(
    '299 - "unknown field \\"alpha\\"", 299 - "unknown field \\"metadata.a\\"", 299 - "unknown field \\"metadata.b\\"", 299 - "unknown field \\"zeta\\""',
  );
});
