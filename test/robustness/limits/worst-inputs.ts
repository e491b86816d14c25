import { encodeEnvelope, encodeObject } from '../../../pkg/api/codec/codec.ts';
import { objectLimits } from '../../../pkg/api/object-size.ts';
import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import type { JsonObject, JsonValue } from '../../../pkg/base/json.ts';

/** The most costly requests of each kind: just within the limits, far beyond them, and large but legitimate. */

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface WorstInput {
  readonly kind: string;
  readonly name: string;
  /** The requests in order, each with the status that it must get. Later inputs of a kind may use earlier objects. */
  readonly requests: () => readonly (readonly [Request, number])[];
}

const types = {
  json: 'application/json',
  yaml: 'application/yaml',
  protobuf: 'application/vnd.kubernetes.protobuf',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  jsonPatch: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

const core = (resource: string): string => `/api/v1/namespaces/default/${resource}`;
const maps = core('configmaps');
const pods = core('pods');
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const admission = '/apis/admissionregistration.k8s.io/v1';
const custom = (name: string): string => `/apis/limits.example.com/v1/${name}s`;

const values = objectLimits.valuesMax - 1000;
const fields = objectLimits.fieldsMax - 10;

const list = <T>(count: number, item: (id: string, index: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => item(`k${i.toString(36)}`, i));
const text = (count: number, item: (id: string) => string, between = ''): string => list(count, item).join(between);
const map = (count: number, value: JsonValue = 'v'): JsonObject => Object.fromEntries(list(count, (id) => [id, value]));
const nested = (depth: number, inner: JsonValue): JsonValue => (depth === 0 ? inner : { a: nested(depth - 1, inner) });

function send(method: string, path: string, type: keyof typeof types, body: string | Buffer | object): Request {
  const sent = typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
  return { method, path, body: sent, headers: { 'content-type': types[type] } };
}
const post = (path: string, body: string | Buffer | object, type: keyof typeof types = 'json'): Request =>
  send('POST', path, type, body);
const patch = (path: string, type: keyof typeof types, body: string | object): Request =>
  send('PATCH', type === 'apply' && !path.includes('?') ? `${path}?fieldManager=a` : path, type, body);
const get = (path: string, headers: Request['headers'] = {}): Request => ({ method: 'GET', path, headers });

const configMap = (name: string, data: JsonObject): JsonObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
const pod = (name: string, container: JsonObject, spec: JsonObject = {}): JsonObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'a', image: 'a', ...container }], ...spec },
});
const thing = (name: string, spec: JsonValue, own = 'a'): JsonObject => ({
  apiVersion: 'limits.example.com/v1',
  kind: `K${name}`,
  metadata: { name: own },
  spec,
});
const definition = (name: string, spec: JsonObject): JsonObject => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${name}s.limits.example.com` },
  spec: {
    group: 'limits.example.com',
    scope: 'Cluster',
    names: { plural: `${name}s`, kind: `K${name}` },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', properties: { spec } } },
      },
    ],
  },
});
const define = (name: string, spec: JsonObject, status = 201): readonly [Request, number] => [
  post(definitions, definition(name, spec)),
  status,
];
const rules = (...texts: readonly string[]): JsonObject => ({
  'x-kubernetes-validations': texts.map((rule) => ({ rule })),
});
const array = (items: JsonObject, more: JsonObject = {}): JsonObject => ({ type: 'array', items, ...more });
const object = (properties: JsonObject, more: JsonObject = {}): JsonObject => ({ type: 'object', properties, ...more });

/** Resembles the largest CRDs of real operators: 1.4 MB of JSON, mostly descriptions. */
function largeDefinition(): JsonObject {
  const description = 'The value of this field is passed to the component as it is. '.repeat(2).trim();
  const group = object(map(30, { type: 'string', description }), {
    description,
    ...rules('!has(self.k0) || has(self.k1)'),
  });
  return definition('large', object(map(270, group)));
}

/** Encodes a length-delimited protobuf field. */
function wire(field: number, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const length: number[] = [];
  for (let left = content.length; length.length === 0 || left > 0; left >>= 7)
    length.push((left & 0x7f) | (left > 0x7f ? 0x80 : 0));
  return Buffer.concat([Buffer.of(field * 8 + 2, ...length), content]);
}
const repeated = (count: number, part: Buffer): Buffer => Buffer.alloc(count * part.length, part);
const protobuf = (path: string, kind: string, message: Buffer): Request =>
  post(path, encodeEnvelope('v1', kind, message), 'protobuf');

/** Creates a policy for the ConfigMaps that have its name as a label, and such a ConfigMap. */
function policy(
  name: string,
  expressions: readonly string[],
  data: JsonObject,
  status: number,
): ReturnType<WorstInput['requests']> {
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
  const spec = {
    matchConstraints: { resourceRules, objectSelector: { matchLabels: { policy: name } } },
    validations: expressions.map((expression) => ({ expression })),
  };
  return [
    [post(`${admission}/validatingadmissionpolicies`, { metadata: { name }, spec }), 201],
    [
      post(`${admission}/validatingadmissionpolicybindings`, {
        metadata: { name },
        spec: { policyName: name, validationActions: ['Deny'] },
      }),
      201,
    ],
    [post(`${maps}?dryRun=All`, { metadata: { name, labels: { policy: name } }, data }), status],
  ];
}

/** Text in which the automaton of `[ab]*a[ab]{20}c` meets a new state at each character. */
function irregular(length: number): string {
  let state = 1;
  return text(length, () => ((state = (state * 48271) % 0x7fffffff) & 256 ? 'a' : 'b'));
}

const inputs: Readonly<Record<string, Readonly<Record<string, WorstInput['requests']>>>> = {
  'large objects': {
    'ConfigMap of 1 MB': () => [
      [post(maps, configMap('large', { a: 'line of text\n'.repeat(80_000) })), 201],
      [get(`${maps}/large`, { accept: types.yaml }), 200],
      [
        patch(
          `${maps}/large?fieldManager=a&force=true`,
          'apply',
          yamlText(configMap('large', { a: 'other text\n'.repeat(90_000) })),
        ),
        200,
      ],
    ],
    'Secret of 1 MB': () => [
      [
        post(core('secrets'), { metadata: { name: 'large' }, data: { a: Buffer.alloc(1_000_000).toString('base64') } }),
        201,
      ],
    ],
    'definition of 1.4 MB, applied twice as YAML': () => {
      const request = patch(`${definitions}/larges.limits.example.com`, 'apply', yamlText(largeDefinition()));
      return [
        [request, 201],
        [request, 200],
        [get(`${definitions}/larges.limits.example.com`, { accept: types.yaml }), 200],
        [post(custom('large'), thing('large', { k0: {} })), 201],
      ];
    },
    'definition without descriptions': () => [define('dense', object(map(1000, object(map(45, { type: 'string' })))))],
    'OpenAPI of large definitions': () => [
      [get('/openapi/v3/apis/limits.example.com/v1'), 200],
      [get('/openapi/v2'), 200],
      [get('/openapi/v2', { accept: 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf' }), 200],
    ],
  },
  JSON: {
    'widest map': () => [
      [post(maps, configMap('wide', map(fields))), 201],
      [send('PUT', `${maps}/wide`, 'json', configMap('wide', map(fields, 'w'))), 200],
    ],
    'three widest maps': () => [
      [
        post(`${maps}?dryRun=All`, {
          metadata: { name: 'a', labels: map(fields - 500), annotations: map(fields - 500, '') },
          data: map(fields - 500),
        }),
        201,
      ],
    ],
    'map of 3 MB': () => [[post(maps, configMap('a', map(250_000))), 413]],
    'longest list': () => [[post(pods, pod('args', { args: list(values, (id) => id) })), 201]],
    'list of 3 MB': () => [[post(maps, `{"x":[${'{},'.repeat(1_000_000)}{}]}`), 413]],
    'repeated keys': () => [
      [
        post(maps, `{"metadata":{"name":"twice"},"data":{${text(fields / 2, (id) => `"${id}":"","${id}":""`, ',')}}}`),
        201,
      ],
    ],
    'unknown fields below a long key': () => [
      [
        post(
          `${definitions}?fieldValidation=Strict`,
          definition('a', object({ ['k'.repeat(2_000_000)]: map(fields) })),
        ),
        413,
      ],
    ],
    nesting: () => [[post(maps, `{"x":${'['.repeat(1_500_000)}${']'.repeat(1_500_000)}}`), 400]],
    'long number': () => [[post(maps, `{"metadata":{"generation":${'9'.repeat(3_000_000)}}}`), 400]],
    fractions: () => [[post(`${maps}?dryRun=All`, `{"metadata":{"name":"a"},"x":[${'1.5,'.repeat(values)}1]}`), 201]],
    escapes: () => [[post(maps, `{"metadata":{"name":"${'\\n'.repeat(1_500_000)}"}}`), 422]],
    'markup characters': () => [[post(`${pods}?dryRun=All`, pod('a', { args: ['<'.repeat(3_000_000)] })), 201]],
    'invalid base64': () => [[post(core('secrets'), { data: { a: `${'A'.repeat(3_000_000)}!` } }), 400]],
  },
  YAML: {
    'widest map': () => [[post(maps, yamlText(configMap('wide-yaml', map(fields))), 'yaml'), 201]],
    'longest flow list': () => [
      [post(`${maps}?dryRun=All`, `metadata: {name: a}\nx: [${'a,'.repeat(values)}]`, 'yaml'), 201],
    ],
    'list of 3 MB': () => [[post(maps, `x: [${'a,'.repeat(1_500_000)}]`, 'yaml'), 413]],
    nesting: () => [
      [post(maps, `x: ${'['.repeat(3_000_000)}`, 'yaml'), 400],
      [post(maps, '- '.repeat(1_500_000), 'yaml'), 400],
    ],
    aliases: () => [[post(maps, `x:\n${text(20_000, (id) => `- &${id} 1\n- *${id}\n`)}`, 'yaml'), 422]],
    'exponential aliases': () => [
      [
        post(maps, `a0: &a0 [1]\n${list(40, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join('')}`, 'yaml'),
        400,
      ],
    ],
    comments: () => [[post(maps, `a:\n  b: 1\n${'   #\n'.repeat(350_000)}`, 'yaml'), 422]],
    'anchors without a value': () => [[post(maps, `a:\n${' &a\n'.repeat(350_000)}`, 'yaml'), 400]],
    'quoted text': () => [
      [post(maps, `x: "${'a '.repeat(780_000)}"`, 'yaml'), 422],
      [post(maps, `x: "${'a '.repeat(1_500_000)}"`, 'yaml'), 413],
    ],
    'lines of a block': () => [
      [post(maps, `x: >\n${' a\n'.repeat(190_000)}`, 'yaml'), 422],
      [post(maps, `x: |\n${'\r'.repeat(3_000_000)}`, 'yaml'), 413],
    ],
  },
  protobuf: {
    'widest map': () => [[post(maps, encodeObject(configMap('wide-protobuf', map(fields))), 'protobuf'), 201]],
    'empty messages': () => [[protobuf(pods, 'Pod', wire(2, repeated(1_500_000, wire(2)))), 413]],
    'unknown fields': () => [[protobuf(maps, 'ConfigMap', repeated(1_500_000, Buffer.of(0x78, 0))), 413]],
    'negative length': () => [
      [protobuf(maps, 'ConfigMap', Buffer.of(0x7a, 0xf5, ...repeated(8, Buffer.of(0xff)), 0x01)), 400],
    ],
    'embedded JSON': () => {
      const entry = wire(7, wire(1, Buffer.from(`[${'{},'.repeat(1_000_000)}{}]`)));
      return [[protobuf(maps, 'ConfigMap', wire(1, Buffer.of(0x8a, 0x01), wire(1, entry).subarray(1))), 413]];
    },
  },
  patches: {
    'merge, widest map': () => [
      [post(maps, configMap('patched', map(fields))), 201],
      [patch(`${maps}/patched`, 'merge', { data: map(fields, 'w') }), 200],
    ],
    'merge, repeated keys': () => [
      [patch(`${maps}/patched`, 'merge', `{"x":{${text(fields / 4, (id) => `"${id}":1,"${id}":1`, ',')}}}`), 200],
    ],
    'strategic, widest map': () => [[patch(`${maps}/patched`, 'strategic', { data: map(fields, 'x') }), 200]],
    'JSON patch, 10,000 changes of a wide map': () => [
      [
        patch(
          `${maps}/patched`,
          'jsonPatch',
          list(10_000, (id) => ({ op: 'replace', path: `/data/${id}`, value: 'y' })),
        ),
        200,
      ],
    ],
    'JSON patch, doubling': () => [
      [post(maps, configMap('small', {})), 201],
      [
        patch(`${maps}/small`, 'jsonPatch', [
          { op: 'add', path: '/x', value: [0] },
          ...list(40, () => ({ op: 'copy', from: '/x', path: '/x/0' })),
        ]),
        413,
      ],
    ],
    'JSON patch, nesting': () => [
      [
        patch(
          `${maps}/small`,
          'jsonPatch',
          list(60, (_, i) => ({ op: 'add', path: '/a'.repeat(200 * i + 1), value: nested(200, 0) })),
        ),
        422,
      ],
    ],
    'JSON patch, inserting into a long list': () => [
      [
        patch(`${maps}/small`, 'jsonPatch', [
          { op: 'add', path: '/x', value: list(100_000, () => 0) },
          ...list(9999, () => ({ op: 'add', path: '/x/0', value: 0 })),
        ]),
        413,
      ],
    ],
    'strategic, long merged list': () => {
      const template = (env: JsonValue): JsonObject => ({ metadata: { name: 'env' }, template: pod('a', { env }) });
      const env = list(10_000, (name) => ({ name }));
      const path = `${core('podtemplates')}/env`;
      return [
        [post(core('podtemplates'), template(env)), 201],
        [patch(path, 'strategic', template(env.toReversed().map((one) => ({ ...one, value: 'v' })))), 200],
        [patch(path, 'strategic', template(env.map((one) => ({ ...one, $patch: 'delete' })))), 200],
        [patch(path, 'strategic', template(list(45_000, (name) => ({ name })))), 200],
      ];
    },
  },
  'server-side apply': {
    'widest map, changed and pruned': () => [
      [patch(`${maps}/applied`, 'apply', configMap('applied', map(fields))), 201],
      [patch(`${maps}/applied`, 'apply', configMap('applied', map(fields, 'w'))), 200],
      [patch(`${maps}/applied?fieldManager=b`, 'apply', configMap('applied', map(fields, 'x'))), 409],
      [patch(`${maps}/applied`, 'apply', configMap('applied', map(10))), 200],
    ],
    'long keyed list': () => {
      const request = patch(`${pods}/applied`, 'apply', pod('applied', { env: list(15_000, (name) => ({ name })) }));
      return [
        [request, 201],
        [request, 200],
      ];
    },
    'wrong types': () => [[patch(`${maps}/wrong`, 'apply', configMap('wrong', map(fields, 1))), 500]],
    'many managers': () => {
      const entry = (manager: string): JsonObject => ({
        manager,
        operation: 'Update',
        apiVersion: 'v1',
        fieldsType: 'FieldsV1',
        fieldsV1: { 'f:data': { [`f:${manager}`]: {} } },
      });
      return [[post(maps, { metadata: { name: 'managers', managedFields: list(14_000, entry) } }), 413]];
    },
  },
  validation: {
    'empty containers': () => [
      [post(pods, pod('a', {}, { containers: list(20_000, () => ({})) })), 422],
      [post(pods, pod('a', {}, { containers: list(values, () => ({})) })), 413],
    ],
    'valid containers': () => [
      [post(`${pods}?dryRun=All`, pod('a', {}, { containers: list(5000, (name) => ({ name, image: 'a' })) })), 201],
    ],
    'volumes and mounts': () => [
      [
        post(
          `${pods}?dryRun=All`,
          pod(
            'a',
            { volumeMounts: list(8000, (name) => ({ name, mountPath: `/${name}` })) },
            { volumes: list(8000, (name) => ({ name })) },
          ),
        ),
        201,
      ],
    ],
    'mounts and devices': () => [
      [
        post(
          pods,
          pod('a', {
            volumeMounts: list(20_000, (name) => ({ name, mountPath: `/${name}` })),
            volumeDevices: list(20_000, (id) => ({ name: `d${id}`, devicePath: `/d${id}` })),
          }),
        ),
        413,
      ],
    ],
    'topology terms': () => [
      [
        post('/apis/storage.k8s.io/v1/storageclasses', {
          metadata: { name: 'a' },
          provisioner: 'a',
          allowedTopologies: list(20_000, (key) => ({ matchLabelExpressions: [{ key, values: ['a'] }] })),
        }),
        201,
      ],
    ],
    'paths of a volume': () => [
      [
        post(
          `${pods}?dryRun=All`,
          pod(
            'a',
            {},
            { volumes: [{ name: 'a', configMap: { name: 'a', items: list(30_000, (key) => ({ key, path: key })) } }] },
          ),
        ),
        201,
      ],
    ],
    'owner references': () => [
      [
        post(`${maps}?dryRun=All`, {
          metadata: {
            name: 'a',
            ownerReferences: list(12_000, (uid) => ({ apiVersion: 'v1', kind: 'Pod', name: 'a', uid })),
          },
        }),
        201,
      ],
    ],
    'rules of a Role': () => {
      const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/default';
      const [roleRef, subjects, many] = [
        { kind: 'Role', name: 'roles' },
        [{ kind: 'User', name: 'tenant' }],
        list(1000, (id) => id),
      ];
      const own = {
        metadata: { name: 'roles' },
        rules: [{ apiGroups: ['*'], resources: ['roles'], verbs: ['create'] }],
      };
      const role = post(`${rbac}/roles`, {
        metadata: { name: 'a' },
        rules: [{ apiGroups: many, resources: many, verbs: many }],
      });
      return [
        [post(`${rbac}/roles`, own), 201],
        [post(`${rbac}/rolebindings`, { metadata: { name: 'a' }, roleRef, subjects }), 201],
        [{ ...role, headers: { 'impersonate-user': 'tenant' } }, 413],
      ];
    },
    'rejected change of a pod': () => {
      const withValue = (value: string): JsonObject => pod('fixed', { env: list(12_000, (name) => ({ name, value })) });
      return [
        [post(pods, withValue('old')), 201],
        [patch(`${pods}/fixed`, 'strategic', withValue('new')), 422],
      ];
    },
    'added toleration': () => {
      const tolerations = list(15_000, (key) => ({ key, operator: 'Exists' }));
      return [
        [post(pods, pod('tolerant', {}, { tolerations: [{ operator: 'Exists' }, ...tolerations] })), 201],
        [
          patch(`${pods}/tolerant`, 'jsonPatch', [
            { op: 'add', path: '/spec/tolerations/0', value: { key: 'a', operator: 'Exists' } },
          ]),
          200,
        ],
      ];
    },
    'sidecars with their own resources': () => {
      const initContainers = list(3000, (name) => ({
        name,
        image: 'a',
        restartPolicy: 'Always',
        resources: { limits: { [`a.b/${name}`]: '1' } },
      }));
      return [
        [post(`${pods}?dryRun=All`, pod('a', {}, { initContainers, resources: { requests: { cpu: '1' } } })), 201],
      ];
    },
    'table of addresses and ports': () => {
      const addresses = list(5000, (_, i) => ({ ip: `10.1.${i >> 8}.${i & 255}` }));
      const ports = list(5000, (name, i) => ({ name, port: i + 1 }));
      return [
        [post(core('endpoints'), { metadata: { name: 'a' }, subsets: [{ addresses, ports }] }), 201],
        [get(core('endpoints'), { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' }), 200],
      ];
    },
    'defaults of a LimitRange': () => {
      const namespace = '/api/v1/namespaces/kube-public';
      const max = Object.fromEntries(list(1000, (id) => [`a.b/${id}`, '1']));
      const containers = list(5000, (name) => ({ name, image: 'a' }));
      return [
        [
          post(`${namespace}/limitranges`, { metadata: { name: 'a' }, spec: { limits: [{ type: 'Container', max }] } }),
          201,
        ],
        [post(`${namespace}/pods`, pod('a', {}, { containers })), 413],
      ];
    },
    'queues of a priority level': () => {
      const queuing = { queues: 10_000_000, handSize: 1, queueLengthLimit: 1 };
      const spec = { type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing } } };
      return [
        [
          post('/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations', { metadata: { name: 'a' }, spec }),
          201,
        ],
        [get('/debug/api_priority_and_fairness/dump_queues'), 200],
      ];
    },
    'invalid labels': () => [[post(maps, { metadata: { name: 'a', labels: map(fields, '!') } }), 422]],
    warnings: () => [
      [post(`${pods}?dryRun=All`, pod('a', { env: list(30_000, (_, i) => ({ name: `k${i >> 1}` })) })), 201],
    ],
    quantities: () => [
      [
        post(`${core('resourcequotas')}?dryRun=All`, {
          metadata: { name: 'a' },
          spec: { hard: Object.fromEntries(list(fields, (id, i) => [`a.b/${id}`, `${i}e999`])) },
        }),
        413,
      ],
    ],
  },
  'custom resources': {
    'deep and wide, as YAML and indented': () => [
      define('free', { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }),
      [
        post(
          custom('free'),
          thing(
            'free',
            nested(
              900,
              list(2000, () => 0),
            ),
          ),
        ),
        201,
      ],
      [get(`${custom('free')}/a?pretty=true`), 200],
      [get(`${custom('free')}/a`, { accept: types.yaml }), 200],
      [
        post(
          custom('free'),
          thing(
            'free',
            nested(
              900,
              list(100_000, () => 0),
            ),
            'b',
          ),
        ),
        413,
      ],
    ],
    'widest map': () => [
      [post(custom('free'), thing('free', map(fields), 'wide')), 201],
      [patch(`${custom('free')}/wide`, 'merge', { spec: { a: 1 } }), 200],
      [get(custom('free'), { accept: types.yaml }), 200],
    ],
    'longest list': () => [
      define('list', array({ type: 'integer' })),
      [
        post(
          custom('list'),
          thing(
            'list',
            list(values, (_, i) => i),
          ),
        ),
        201,
      ],
      [
        post(
          custom('list'),
          thing(
            'list',
            list(values, (id) => id),
          ),
        ),
        422,
      ],
    ],
    'defaults that multiply': () => [
      define('default', array(object({ a: { type: 'string', default: 'a'.repeat(500_000) } }))),
      [
        post(
          custom('default'),
          thing(
            'default',
            list(50_000, () => ({})),
          ),
        ),
        413,
      ],
    ],
    'long enum': () => [
      define('enum', array({ type: 'string', enum: list(50_000, (id) => id) })),
      [
        post(
          custom('enum'),
          thing(
            'enum',
            list(50_000, () => 'x'),
          ),
        ),
        413,
      ],
    ],
    alternatives: () => [
      define('any', array({ type: 'integer', anyOf: list(5000, () => ({ minimum: 0 })) })),
      [
        post(
          custom('any'),
          thing(
            'any',
            list(50_000, () => 1),
          ),
        ),
        413,
      ],
    ],
    'deep schema': () => [
      define(
        'deep',
        list(240, () => 0).reduce<JsonObject>(
          (inner) => object({ a: inner }, rules('true')),
          object(map(3000, { type: 'string' })),
        ),
      ),
    ],
  },
  'regular expressions': {
    'large pattern': () => [define('pattern', { type: 'string', pattern: 'a{1000}'.repeat(3000) }, 422)],
    'many patterns': () => [
      define(
        'many',
        object(Object.fromEntries(list(100, (id) => [id, { type: 'string', pattern: `^${id}[a-z]{1,253}$` }]))),
      ),
    ],
    'costly match': () => [
      define('match', { type: 'string', pattern: '[ab]*a[ab]{20}c' }),
      [post(custom('match'), thing('match', `c${irregular(200_000)}`)), 422],
      [post(custom('match'), thing('match', `c${irregular(700_000)}`)), 413],
    ],
  },
  CEL: {
    'many rules': () => [
      define('rule', { type: 'integer', ...rules(...list(2000, (_, i) => `self != ${i}`)) }),
      [post(custom('rule'), thing('rule', -1)), 201],
    ],
    'longest rule': () => [define('long', { type: 'integer', ...rules(`self in [${'self+1,'.repeat(14_000)}1]`) })],
    'the whole cost budget': () => [
      define(
        'budget',
        array(
          { type: 'integer' },
          { maxItems: 400, ...rules(...list(16, (_, i) => `self.all(x, self.all(y, y >= ${-i}))`)) },
        ),
      ),
      [
        post(
          custom('budget'),
          thing(
            'budget',
            list(400, () => 1),
          ),
        ),
        422,
      ],
    ],
    'variables of a policy': () => {
      const spec = { variables: list(10_000, (name) => ({ name, expression: '1' })) };
      return [[post(`${admission}/validatingadmissionpolicies`, { metadata: { name: 'variables' }, spec }), 413]];
    },
    'sets of a policy': () =>
      policy('sets', ['sets.intersects(lists.range(40000), lists.range(40000).map(x, -1 - x))'], {}, 422),
    'comparisons of a policy': () => policy('equal', ['object.data.all(k, [object] == [object])'], map(20_000), 422),
    'texts of a policy': () =>
      policy('text', ['lists.range(50000).all(i, size(object.data.a) > 0)'], { a: '\u{1f600}'.repeat(200_000) }, 422),
    'many expressions of a policy': () =>
      policy(
        'many',
        list(20, () => 'lists.range(400).all(x, lists.range(300).all(y, y >= 0))'),
        {},
        422,
      ),
  },
  'URLs and headers': {
    'label selector': () => [
      [get(`${maps}?labelSelector=a+in+(${text(40_000, (id) => id, ',')})`), 200],
      [get(`${maps}?labelSelector=${text(40_000, (id) => `!${id}`, ',')}`), 400],
    ],
    'field selector': () => [[get(`${maps}?fieldSelector=${'metadata.name!=a,'.repeat(50_000)}`), 400]],
    'query parameters': () => [[get(`/version?${'a=1&'.repeat(200_000)}`), 200]],
    'long path': () => [[get(`${maps}/${'a/'.repeat(400_000)}`), 404]],
    Accept: () => [[get(`${maps}/none`, { accept: `*/*,${'a/b;q=0.5,'.repeat(90_000)}` }), 404]],
    'User-Agent': () => [
      [
        {
          ...post(`${maps}?dryRun=All`, configMap('a', {})),
          headers: { 'user-agent': `a${'\u00ad'.repeat(400_000)}` },
        },
        201,
      ],
    ],
  },
};

export const worstInputs: readonly WorstInput[] = Object.entries(inputs).flatMap(([kind, named]) =>
  Object.entries(named).map(([name, requests]) => ({ kind, name, requests })),
);
