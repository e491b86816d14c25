import { readFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { TestServer, type Reply } from '../../testdata/api-server.ts';
import { Features } from '../../../api/features/features.ts';

const server = new TestServer();

beforeAll(async () => {
  await server.start();
});
afterAll(async () => {
  await server.end();
});

const registration = '/apis/admissionregistration.k8s.io/v1';
let spaces = 0;
let space = '';
let maps = '';

beforeEach(async () => {
  space = `space-${String(spaces++)}`;
  maps = `/api/v1/namespaces/${space}/configmaps`;
  expect(
    (await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: space, labels: { team: 'a' } } } }))
      .status,
  ).toBe(201);
});

const rule = { operations: ['CREATE', 'UPDATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };
const plurals = {
  ValidatingAdmissionPolicy: 'validatingadmissionpolicies',
  ValidatingAdmissionPolicyBinding: 'validatingadmissionpolicybindings',
  MutatingAdmissionPolicy: 'mutatingadmissionpolicies',
  MutatingAdmissionPolicyBinding: 'mutatingadmissionpolicybindings',
} as const;
const here = (): object => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': space } },
  resourceRules: [rule],
});

async function store(kind: keyof typeof plurals, name: string, spec: object): Promise<void> {
  const made = await server.send('POST', `${registration}/${plurals[kind]}`, { body: { metadata: { name }, spec } });
  expect(made.body['message']).toBeUndefined();
}

/** Stores a policy for the namespace of this test, and its binding; resolves when `holds` does. */
async function validating(name: string, spec: object, binding: object, holds: () => Promise<boolean>): Promise<void> {
  await store('ValidatingAdmissionPolicy', name, { failurePolicy: 'Fail', matchConstraints: here(), ...spec });
  await store('ValidatingAdmissionPolicyBinding', name, { policyName: name, validationActions: ['Deny'], ...binding });
  await server.until(holds);
}

async function mutating(
  name: string,
  spec: object,
  holds: () => Promise<boolean>,
  binding: object = {},
): Promise<void> {
  await store('MutatingAdmissionPolicy', name, {
    failurePolicy: 'Fail',
    reinvocationPolicy: 'Never',
    matchConstraints: here(),
    ...spec,
  });
  await store('MutatingAdmissionPolicyBinding', name, { policyName: name, ...binding });
  await server.until(holds);
}

const make = (name: string, more: object = {}): Promise<Reply> =>
  server.send('POST', `${maps}?dryRun=All`, { body: { metadata: { name }, ...more } });
const rejected =
  (name: string, more: object = {}) =>
  async (): Promise<boolean> =>
    (await make(name, more)).status !== 201;
const apply = (expression: string): object => ({ patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
const jsonPatch = (expression: string): object => ({ patchType: 'JSONPatch', jsonPatch: { expression } });
const labels = ({ body }: Reply): unknown => (body['metadata'] as { readonly labels?: unknown }).labels;

describe('validating policies', () => {
  test('deny with message, reason and status', async () => {
    await validating(
      'p',
      {
        variables: [
          { name: 'team', expression: "namespaceObject.metadata.labels['team']" },
          { name: 'wanted', expression: "variables.team + '-'" },
        ],
        matchConditions: [{ name: 'not-mine', expression: "object.metadata.name != 'mine'" }],
        validations: [
          {
            expression: "object.metadata.name.startsWith(variables.wanted) || object.metadata.name == 'huge'",
            messageExpression: "'must begin with ' + variables.wanted",
            reason: 'Forbidden',
          },
          {
            expression: "object.metadata.name != 'huge'",
            message: ' too big ',
            messageExpression: "'two\\nlines'",
            reason: 'RequestEntityTooLarge',
          },
        ],
      },
      {},
      rejected('x'),
    );
    const message = "ValidatingAdmissionPolicy 'p' with binding 'p' denied request: must begin with a-";
    expect(await make('x')).toMatchObject({
      status: 403,
      body: {
        message: `configmaps "x" is forbidden: ${message}`,
        reason: 'Forbidden',
        details: { name: 'x', kind: 'configmaps', causes: [{ message }] },
        code: 403,
      },
    });
    expect(await make('huge')).toMatchObject({
      status: 413,
      body: { message: expect.stringContaining('too big') as string, reason: 'RequestEntityTooLarge' },
    });
    expect((await make('a-x')).status).toBe(201);
    expect((await make('mine')).status).toBe(201);
  });

  test('warn instead of denying if the binding specifies it, and bindings narrow the match', async () => {
    const warned = async (): Promise<boolean> => (await make('x')).headers['warning'] !== undefined;
    await validating(
      'w',
      { validations: [{ expression: 'false', message: 'hm' }] },
      {
        validationActions: ['Warn', 'Audit'],
        matchResources: {
          objectSelector: { matchExpressions: [{ key: 'quiet', operator: 'DoesNotExist' }] },
          excludeResourceRules: [{ ...rule, resourceNames: ['spared'] }],
        },
      },
      warned,
    );
    expect(await make('x')).toMatchObject({
      status: 201,
      headers: { warning: "299 - \"Validation failed for ValidatingAdmissionPolicy 'w' with binding 'w': hm\"" },
    });
    expect((await make('spared')).headers['warning']).toBeUndefined();
    expect((await make('y', { metadata: { name: 'y', labels: { quiet: 'yes' } } })).headers['warning']).toBeUndefined();
  });

  test('use their parameters', async () => {
    const limit = (name: string, max: string): Promise<Reply> =>
      server.send('POST', '/api/v1/namespaces/default/configmaps', {
        body: { metadata: { name, labels: { kind: 'limit' } }, data: { max } },
      });
    await limit('strict', '3');
    const spec = {
      paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
      validations: [
        {
          expression: 'params == null || object.metadata.name.size() <= int(params.data.max)',
          messageExpression: "'longer than ' + params.data.max",
        },
      ],
    };
    await validating(
      'named',
      spec,
      { paramRef: { name: 'strict', namespace: 'default', parameterNotFoundAction: 'Deny' } },
      rejected('long'),
    );
    expect((await make('long')).body['message']).toBe(
      "configmaps \"long\" is forbidden: ValidatingAdmissionPolicy 'named' with binding 'named' denied request: longer than 3",
    );
    expect((await make('ok')).status).toBe(201);
    await limit('loose', '1');
    await store('ValidatingAdmissionPolicyBinding', 'all', {
      policyName: 'named',
      validationActions: ['Deny'],
      paramRef: {
        selector: { matchLabels: { kind: 'limit' } },
        namespace: 'default',
        parameterNotFoundAction: 'Allow',
      },
    });
    await server.until(rejected('ok'));
    expect((await make('ok')).body['message']).toContain("with binding 'all' denied request: longer than 1");
    await server.send('DELETE', '/api/v1/namespaces/default/configmaps/strict');
    await server.send('DELETE', '/api/v1/namespaces/default/configmaps/loose');
    expect((await make('ok')).body['message']).toContain(
      "with binding 'named' denied request: failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction",
    );
  });

  test('reject the request when they cannot be applied, unless failures are ignored', async () => {
    await validating(
      'lost',
      { paramKind: { apiVersion: 'rules.example/v1', kind: 'Limit' }, validations: [{ expression: 'true' }] },
      {},
      rejected('x'),
    );
    expect((await make('x')).body['message']).toBe(
      "configmaps \"x\" is forbidden: ValidatingAdmissionPolicy 'lost' denied request: failed to configure policy: failed to find resource referenced by paramKind: 'rules.example/v1, Kind=Limit'",
    );
    await server.send('DELETE', `${registration}/validatingadmissionpolicies/lost`);
    await server.until(async () => (await make('x')).status === 201);
    const broken = {
      validations: [{ expression: "object.data['nope'] == 'x'" }, { expression: "object.metadata.name != 'bad'" }],
    };
    await validating('ignoring', { failurePolicy: 'Ignore', ...broken }, {}, rejected('bad'));
    expect((await make('fine')).status).toBe(201);
    await validating('failing', broken, {}, rejected('fine'));
    expect(await make('fine')).toMatchObject({
      status: 422,
      body: {
        reason: 'Invalid',
        message:
          "configmaps \"fine\" is forbidden: ValidatingAdmissionPolicy 'failing' with binding 'failing' denied request: expression 'object.data['nope'] == 'x'' resulted in error: no such key: data",
      },
    });
  });

  test('can use the authorizer, have a cost limit, and name the variable that failed', async () => {
    const list = '[1,2,3,4,5,6,7,8,9,10]';
    const costly = `${list}.all(a, ${list}.all(b, ${list}.all(c, ${list}.all(d, ${list}.all(e, ${list}.all(f, a + b + c + d + e + f > 0))))))`;
    await validating(
      'asking',
      {
        variables: [{ name: 'broken', expression: "object.data['nope']" }],
        validations: [
          {
            expression:
              "authorizer.group('').resource('nodes').check('list').allowed() && authorizer.serviceAccount('default', 'x').path('/secret').check('get').allowed() == false",
            message: 'may not',
          },
          { expression: "object.metadata.name != 'var' || variables.broken == 'x'" },
          { expression: `object.metadata.name != 'cost' || ${costly}` },
        ],
      },
      {},
      rejected('var', { data: {} }),
    );
    expect((await make('a')).status).toBe(201);
    expect((await make('var')).body['message']).toContain(
      'resulted in error: composited variable "broken" fails to evaluate: no such key: data',
    );
    expect((await make('cost')).body['message']).toContain(
      'resulted in error: operation cancelled: actual cost limit exceeded',
    );
  });

  test('apply to deletions, but never to policies', async () => {
    await validating(
      'nothing-goes',
      {
        matchConstraints: {
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': space } },
          resourceRules: [{ ...rule, operations: ['DELETE'] }],
        },
        validations: [{ expression: "object != null || oldObject.metadata.name != 'kept'", message: 'stays' }],
      },
      {},
      async () =>
        (await server.send('POST', maps, { body: { metadata: { name: 'kept' } } })).status === 409 &&
        (await server.send('DELETE', `${maps}/kept?dryRun=All`)).status === 422,
    );
    expect((await server.send('DELETE', `${maps}/kept`)).body['message']).toContain('denied request: stays');
    await store('ValidatingAdmissionPolicy', 'self', {
      matchConstraints: {
        resourceRules: [
          { operations: ['*'], apiGroups: ['admissionregistration.k8s.io'], apiVersions: ['*'], resources: ['*'] },
        ],
      },
      validations: [{ expression: 'false' }],
    });
    await store('ValidatingAdmissionPolicyBinding', 'self', { policyName: 'self', validationActions: ['Deny'] });
    expect((await server.send('DELETE', `${registration}/validatingadmissionpolicies/self`)).status).toBe(200);
  });
});

describe('mutating policies', () => {
  test('merge and patch in the order of their names, each on the result of the previous one', async () => {
    await mutating(
      'b',
      {
        mutations: [apply("Object{metadata: Object.metadata{labels: {'second': object.metadata.labels['first']}}}")],
        matchConditions: [{ name: 'c', expression: 'has(object.metadata.labels)' }],
      },
      async () => Promise.resolve(true),
    );
    await mutating(
      'a',
      {
        variables: [{ name: 'v', expression: "'1'" }],
        mutations: [
          apply("Object{metadata: Object.metadata{labels: {'first': variables.v}}}"),
          jsonPatch(
            "[JSONPatch{op: 'test', path: '/metadata/name', value: 'x'}, JSONPatch{op: 'add', path: '/metadata/annotations', value: {'is': 'x'}}]",
          ),
        ],
      },
      async () => Object.keys(labels(await make('x')) ?? {}).length === 2,
    );
    const made = await make('x', { data: { k: 'v' } });
    expect(made.body).toMatchObject({
      metadata: { labels: { first: '1', second: '1' }, annotations: { is: 'x' } },
      data: { k: 'v' },
    });
    expect((await make('y')).body['metadata']).not.toHaveProperty('annotations');
  });

  test('run again when a later one changes the object and reinvocationPolicy is IfNeeded', async () => {
    const count =
      "Object{metadata: Object.metadata{labels: {'seen': string(has(object.metadata.labels) ? object.metadata.labels.size() : 0)}}}";
    await mutating(
      'early',
      { reinvocationPolicy: 'IfNeeded', mutations: [apply(count)] },
      async () => labels(await make('x')) !== undefined,
    );
    await mutating(
      'late',
      { mutations: [apply("Object{metadata: Object.metadata{labels: {'late': 'yes'}}}")] },
      async () => Object.keys(labels(await make('x')) ?? {}).length === 2,
    );
    expect(labels(await make('x'))).toEqual({ late: 'yes', seen: '2' });
  });

  test('reject the request if a mutation cannot be applied', async () => {
    const rejectedWith = async (name: string, expression: object): Promise<unknown> => {
      await mutating(name, { mutations: [expression] }, rejected('x'));
      const { status, body } = await make('x');
      await server.send('DELETE', `${registration}/mutatingadmissionpolicies/${name}`);
      await server.until(async () => (await make('x')).status === 201);
      return [status, body['reason'], String(body['message'])];
    };
    expect(await rejectedWith('typo', apply("Object{metadata: Object.metadata{lables: {'a': 'b'}}}"))).toEqual([
      403,
      'Invalid',
      "policy 'typo' with binding 'typo' denied request: error applying patch: failed to convert patch object to typed object: .metadata.lables: field not declared in schema",
    ]);
    expect(await rejectedWith('name', apply("Object{metadata: Object.spec{labels: {'a': 'b'}}}"))).toEqual([
      403,
      'Invalid',
      'policy \'name\' with binding \'name\' denied request: type mismatch: unexpected type name "Object.spec", expected "Object.metadata", which matches field name path from root Object type',
    ]);
    expect(
      await rejectedWith('run', apply("Object{metadata: Object.metadata{labels: {'a': object.data['k']}}}")),
    ).toEqual([
      403,
      'Invalid',
      expect.stringContaining(
        "denied request: expression 'Object{metadata: Object.metadata{labels: {'a': object.data['k']}}}' resulted in error: no such key: data",
      ),
    ]);
    expect(await rejectedWith('missing', jsonPatch("[JSONPatch{op: 'remove', path: '/data/k'}]"))).toEqual([
      403,
      'Invalid',
      expect.stringContaining('denied request: JSON Patch: '),
    ]);
    expect(
      await rejectedWith('beside', jsonPatch("[JSONPatch{op: 'test', path: '/metadata/labels/a', value: 'b'}]")),
    ).toEqual([
      403,
      'Invalid',
      "policy 'beside' with binding 'beside' denied request: JSON Patch: test operation does not apply: is missing path: /metadata/labels/a: missing value",
    ]);
    expect(await rejectedWith('unknown', jsonPatch("[JSONPatch{op: 'add', path: '/bogus', value: 1}]"))).toEqual([
      500,
      'InternalError',
      'Internal error occurred: strict decoding error: unknown field "bogus"',
    ]);
    expect(await rejectedWith('type', jsonPatch("[JSONPatch{op: 'add', path: '/data', value: 'x'}]"))).toEqual([
      500,
      'InternalError',
      'Internal error occurred: json: cannot unmarshal string into Go struct field ConfigMap.data of type map[string]string',
    ]);
  });

  test('must not change a part of an atomic field', async () => {
    const pods = {
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': space } },
      resourceRules: [{ ...rule, resources: ['pods'] }],
    };
    const pod = { metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'i' }] } };
    await mutating(
      'atomic',
      {
        matchConstraints: pods,
        mutations: [
          apply("Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', command: ['x']}]}}"),
        ],
      },
      async () =>
        (await server.send('POST', `/api/v1/namespaces/${space}/pods?dryRun=All`, { body: pod })).status === 403,
    );
    expect(
      (await server.send('POST', `/api/v1/namespaces/${space}/pods?dryRun=All`, { body: pod })).body['message'],
    ).toBe(
      "policy 'atomic' with binding 'atomic' denied request: error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.containers[0].command",
    );
  });
});

test('custom objects are validated and mutated by their own schema', async () => {
  const schema = {
    type: 'object',
    properties: { spec: { type: 'object', properties: { size: { type: 'integer' }, colour: { type: 'string' } } } },
  };
  expect(
    (
      await server.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        body: {
          metadata: { name: 'things.rules.example' },
          spec: {
            group: 'rules.example',
            scope: 'Namespaced',
            names: { plural: 'things', kind: 'Thing' },
            versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }],
          },
        },
      })
    ).status,
  ).toBe(201);
  const things = `/apis/rules.example/v1/namespaces/${space}/things`;
  await server.until(async () => (await server.send('GET', things)).status === 200);
  const matchConstraints = { resourceRules: [{ ...rule, apiGroups: ['rules.example'], resources: ['things'] }] };
  const create = (size: number): Promise<Reply> =>
    server.send('POST', `${things}?dryRun=All`, {
      body: { apiVersion: 'rules.example/v1', kind: 'Thing', metadata: { name: 't' }, spec: { size } },
    });
  await mutating(
    'paint',
    { matchConstraints, mutations: [apply("Object{spec: Object.spec{colour: 'red'}}")] },
    async () => JSON.stringify((await create(1)).body['spec']).includes('red'),
  );
  await validating(
    'small',
    { matchConstraints, validations: [{ expression: "object.spec.size < 5 && object.spec.colour == 'red'" }] },
    {},
    async () => (await create(7)).status === 422,
  );
  expect((await create(4)).body['spec']).toEqual({ size: 4, colour: 'red' });
});

test.each([
  ['1.36', [1]],
  ['1.37', [1, 2]],
] as const)('denials and annotations are written to the audit log in %s', async (version, failures) => {
  const directory = temporaryDirectory('policies-');
  const file = path.join(directory, 'audit.log');
  const audited = new TestServer();
  audited.files.set(
    'policy',
    JSON.stringify({
      kind: 'Policy',
      apiVersion: 'audit.k8s.io/v1',
      rules: [{ level: 'Metadata', resources: [{ group: '', resources: ['configmaps'] }] }],
    }),
  );
  try {
    await audited.start({
      features: new Features(version),
      audit: {
        policyFile: 'policy',
        log: {
          mode: 'blocking',
          format: 'json',
          batch: { bufferMax: 1, batchMax: 1, waitMs: 0 },
          rotation: { file, bytesMax: 0, backupsMax: 0, ageMsMax: 0, compress: false },
        },
      },
    });
    const spec = {
      matchConstraints: { resourceRules: [rule] },
      validations: [
        { expression: 'true' },
        { expression: 'false', message: 'hm' },
        { expression: 'false', message: 'hm' },
      ],
      auditAnnotations: [
        { key: 'name', valueExpression: "'it is ' + object.metadata.name" },
        { key: 'none', valueExpression: 'null' },
      ],
    };
    await audited.send('POST', `${registration}/validatingadmissionpolicies`, {
      body: { metadata: { name: 'p' }, spec },
    });
    await audited.send('POST', `${registration}/validatingadmissionpolicybindings`, {
      body: { metadata: { name: 'b' }, spec: { policyName: 'p', validationActions: ['Audit'] } },
    });
    const annotations = async (): Promise<Record<string, string>> => {
      await audited.send('POST', '/api/v1/namespaces/default/configmaps?dryRun=All', {
        body: { metadata: { name: 'a' } },
      });
      const last = readFileSync(file, 'utf8')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as { readonly stage: string; readonly annotations?: Record<string, string> })
        .findLast(({ stage }) => stage === 'ResponseComplete');
      return last?.annotations ?? {};
    };
    await audited.until(async () => (await annotations())['p/name'] !== undefined);
    expect(await annotations()).toEqual({
      'authorization.k8s.io/decision': 'allow',
      'authorization.k8s.io/reason': '',
      'p/name': 'it is a',
      'validation.policy.admission.k8s.io/validation_failure': JSON.stringify(
        failures.map((expressionIndex) => ({
          message: 'hm',
          policy: 'p',
          binding: 'b',
          expressionIndex,
          validationActions: ['Audit'],
        })),
      ),
    });
  } finally {
    await audited.end();
  }
});

test('writing a policy with parameters needs permission to read them', async () => {
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const rules = [
    { apiGroups: ['admissionregistration.k8s.io'], resources: ['*'], verbs: ['*'] },
    { apiGroups: [''], resources: ['secrets'], verbs: ['get'] },
  ];
  await server.send('POST', `${rbac}/clusterroles`, { body: { metadata: { name: 'policies' }, rules } });
  await server.send('POST', `${rbac}/clusterrolebindings`, {
    body: {
      metadata: { name: 'policies' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'policies' },
      subjects: [{ kind: 'User', name: 'zed' }],
    },
  });
  const write = (plural: string, spec: object): Promise<Reply> =>
    server.send('POST', `${registration}/${plural}?dryRun=All`, {
      body: { metadata: { name: 'read' }, spec },
      headers: { 'impersonate-user': 'zed' },
    });
  const policy = (kind: string): Promise<Reply> =>
    write('validatingadmissionpolicies', {
      matchConstraints: here(),
      paramKind: { apiVersion: 'v1', kind },
      validations: [{ expression: 'true' }],
    });
  await server.until(async () => (await policy('Secret')).status === 201);
  const zed = '&{zed  [system:authenticated] map[]}';
  expect((await policy('ConfigMap')).body['message']).toBe(
    `ValidatingAdmissionPolicy.admissionregistration.k8s.io "read" is invalid: spec.paramKind: Forbidden: user ${zed} must have "get" permission on all objects of the referenced paramKind (kind=ConfigMap, apiVersion=v1)`,
  );
  const status = await server.send('PATCH', `${registration}/validatingadmissionpolicies/read/status?fieldManager=a`, {
    body: {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingAdmissionPolicy',
      metadata: { name: 'read' },
      spec: {
        matchConstraints: here(),
        paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
        validations: [{ expression: 'true' }],
      },
    },
    headers: { 'impersonate-user': 'zed', 'content-type': 'application/apply-patch+yaml' },
  });
  expect(status.body['message']).toContain('spec.paramKind: Forbidden');
  const binding = await write('validatingadmissionpolicybindings', {
    policyName: 'absent',
    validationActions: ['Deny'],
    paramRef: { selector: {}, parameterNotFoundAction: 'Deny' },
  });
  expect(binding.body['message']).toBe(
    `ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io "read" is invalid: spec.paramRef: Forbidden: user ${zed} does not have "list" permission on the object referenced by paramRef`,
  );
});
