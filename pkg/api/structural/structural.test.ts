import * as fc from 'fast-check';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { definitionErrors as definitionSteps } from '../kinds/apiextensions/definition-errors.ts';
import { strict } from '../kinds/apiextensions/strictness.ts';
import { schemaErrorsOf } from '../kinds/apiextensions/schema-validation.ts';
import { formatFieldError } from '../field-errors.ts';
import { setSchemaDefaults, dropForbiddenNulls } from './defaulting.ts';
import { hasFormat, isFormatKnown } from './formats.ts';
import { parseJsonPath } from '../jsonpath/json-path.ts';
import { listTypeErrors } from './list-types.ts';
import { pruneObject } from './prune.ts';
import { compileRules } from './rule-set.ts';
import { structuralOf } from './schema.ts';
import { resourceShape } from './shape.ts';
import { valueErrors } from './validate-value.ts';
import { runSliced } from '../../base/work.ts';
import { Features } from '../features/features.ts';
import { customResourceDefinition } from '../kinds/apiextensions/custom-resource-definition.ts';

const definitionErrors = (object: JsonObject) =>
  runSliced(definitionSteps(object, undefined, { version: defaultKubernetesVersion }));

const texts = (errors: readonly { readonly field: string; readonly message: string }[]): readonly string[] =>
  errors.map((error) => formatFieldError(error as never));
const errorsOfSchema = (schema: JsonObject, hasStatus = false): readonly string[] =>
  texts(
    runSliced(
      schemaErrorsOf(schema, 's', {
        hasStatus,
        unchanged: false,
        strictness: { ...strict, rules: { version: defaultKubernetesVersion } },
      }),
    ),
  );

describe('pruning', () => {
  test('a list that preserves unknown fields keeps those of its items', () => {
    const list = { type: 'array', 'x-kubernetes-preserve-unknown-fields': true, items: { type: 'object' } };
    const object = { list: [{ a: 1 }] };
    expect(pruneObject(object, structuralOf({ type: 'object', properties: { list } })).value).toEqual(object);
  });

  test('a field that `additionalProperties: false` forbids is left for validation', () => {
    const schema = { type: 'object', properties: { map: { type: 'object', additionalProperties: false } } };
    expect(valueErrors(schema, pruneObject({ map: { a: 1 } }, structuralOf(schema)).value)).toHaveLength(1);
  });

  const schema = structuralOf({
    type: 'object',
    properties: {
      spec: {
        type: 'object',
        properties: {
          a: { type: 'string' },
          list: { type: 'array', items: { type: 'object', properties: { b: { type: 'string' } } } },
          map: { type: 'object', additionalProperties: { type: 'object', properties: { c: { type: 'string' } } } },
          keep: {
            type: 'object',
            'x-kubernetes-preserve-unknown-fields': true,
            properties: { d: { type: 'object', properties: { e: { type: 'string' } } } },
          },
        },
      },
    },
  });

  test('drops and reports fields without a schema, and keeps preserved ones', () => {
    const { value, unknown } = pruneObject(
      {
        apiVersion: 'g/v1',
        kind: 'K',
        metadata: { any: 1 },
        x: 1,
        spec: {
          a: 's',
          z: 1,
          list: [{ b: '1', y: 2 }],
          map: { k: { c: '1', w: 3 } },
          keep: { v: { deep: 1 }, d: { e: '1', u: 4 } },
        },
      },
      schema,
    );
    expect(value).toEqual({
      apiVersion: 'g/v1',
      kind: 'K',
      metadata: { any: 1 },
      spec: { a: 's', list: [{ b: '1' }], map: { k: { c: '1' } }, keep: { v: { deep: 1 }, d: { e: '1' } } },
    });
    expect(unknown).toEqual(['spec.keep.d.u', 'spec.list[0].y', 'spec.map.k.w', 'spec.z', 'x']);
  });

  test('pruning a pruned value changes nothing', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (spec) => {
        const once = pruneObject({ spec: spec as JsonValue }, schema);
        const twice = pruneObject(once.value, schema);
        expect(twice.value).toBe(once.value);
        expect(twice.unknown).toEqual([]);
      }),
    );
  });
});

test('defaults replace absent fields and nulls that are not allowed, at every depth', () => {
  const schema = structuralOf({
    type: 'object',
    properties: {
      spec: {
        type: 'object',
        default: {},
        properties: {
          a: { type: 'string', default: 'x' },
          n: { type: 'string', nullable: true, default: 'y' },
          m: {
            type: 'object',
            additionalProperties: { type: 'object', properties: { q: { type: 'integer', default: 9 } } },
          },
        },
      },
    },
  });
  expect(setSchemaDefaults({}, schema)).toEqual({ spec: { a: 'x', n: 'y' } });
  expect(setSchemaDefaults({ spec: { a: null, n: null, m: { k: {} } } }, schema)).toEqual({
    spec: { a: 'x', n: null, m: { k: { q: 9 } } },
  });
  expect(dropForbiddenNulls({ spec: { a: null, m: null } }, schema)).toEqual({ spec: { a: null } });
  const full = { spec: { a: 'x', n: 'y' } };
  expect(setSchemaDefaults(full, schema)).toBe(full);
});

describe('values', () => {
  test('the errors of anyOf and oneOf are those of the best alternative', () => {
    const schema = {
      type: 'object',
      properties: { a: { type: 'string' }, b: { type: 'object', properties: { c: { type: 'integer' } } } },
      oneOf: [{ required: ['a'] }, { required: ['b'], properties: { b: { required: ['c'] } } }],
    };
    expect(texts(valueErrors(schema, {}))).toEqual([
      '<nil>: Invalid value: "": "" must validate one and only one schema (oneOf). Found none valid',
      'a: Required value',
    ]);
    expect(texts(valueErrors(schema, { a: '1', b: { c: 1 } }))).toEqual([
      '<nil>: Invalid value: "": "" must validate one and only one schema (oneOf). Found 2 valid alternatives',
    ]);
    expect(texts(valueErrors({ properties: { s: { not: { enum: ['x'] } } } }, { s: 'x' }))).toEqual([
      '<nil>: Invalid value: "": "s" must not validate the schema (not)',
    ]);
    expect(
      texts(valueErrors({ properties: { s: { allOf: [{ minLength: 2 }, { pattern: '^a' }] } } }, { s: 'b' })),
    ).toEqual([
      's: Invalid value: "b": s in body should be at least 2 chars long',
      's: Invalid value: "b": s in body should match \'^a\'',
      '<nil>: Invalid value: "": "s" must validate all the schemas (allOf). None validated',
    ]);
  });

  test.each<readonly [JsonObject, JsonValue, readonly string[]]>([
    [{ type: 'integer', format: 'int32' }, true, ['s: Invalid value: "": s in body must be of type int32: ""']],
    [
      { type: 'integer', format: 'int32' },
      'x',
      ['s: Invalid value: "string": s in body must be of type integer: "string"'],
    ],
    [{ type: 'integer', format: 'date' }, 2 ** 31, []],
    [{ type: 'string', format: 'date' }, 5, ['s: Invalid value: "int64": s in body must be of type date: "int64"']],
    [{ type: 'string', format: 'date' }, ['x'], []],
    [
      { type: 'object', maxProperties: 1, required: ['z'] },
      { a: 1, b: 2 },
      ['s: Too many: 2: must have at most 1 item', 's.z: Required value'],
    ],
    [
      { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }] },
      true,
      [
        's: Invalid value: "boolean": s in body must be of type integer,string: "boolean"',
        '<nil>: Invalid value: "": "s" must validate at least one schema (anyOf)',
        's: Invalid value: "boolean": s in body must be of type integer: "boolean"',
      ],
    ],
    [
      { type: 'string', minLength: 2, allOf: [{ minLength: 2 }] },
      'a',
      [
        's: Invalid value: "a": s in body should be at least 2 chars long',
        '<nil>: Invalid value: "": "s" must validate all the schemas (allOf). None validated',
      ],
    ],
  ])('%j of %j', (schema, value, errors) => {
    expect(texts(valueErrors({ properties: { s: schema } }, { s: value }))).toEqual(errors);
  });

  test('an unchanged list causes no errors', async () => {
    await fc.assert(
      fc.property(fc.array(fc.jsonValue()), (value) => {
        expect(valueErrors({ type: 'string', maxLength: 1 }, value as JsonValue, { old: value as JsonValue })).toEqual(
          [],
        );
      }),
    );
  });

  test('a pattern that causes exponential backtracking elsewhere takes linear time', () => {
    expect(texts(valueErrors({ type: 'string', pattern: '^(a|a)*$' }, `${'a'.repeat(20_000)}b`))).toHaveLength(1);
  });

  test.each([
    ['ipv4', '01.2.3.4', '1.2.3.256'],
    ['ipv6', '::1', '1::2::3'],
    ['ipv6', '::ffff:1.2.3.4', ':::'],
    ['cidr', '010.0.0.0/08', '10.0.0.0/33'],
    ['mac', '00:11:22:33:44:55', '00:11'],
    ['uuid', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 'x'],
    ['date', '2024-02-29', '2023-02-29'],
    ['date-time', '2024-01-01T10:00:00.5+02:00', '2024-01-01T25:00:00Z'],
    ['duration', '1h30m', '1 fortnight'],
    ['email', 'a@b.c', 'a@'],
    ['byte', 'YQ==', 'Y'],
    ['hexcolor', '#fff', '#ff'],
    ['rgbcolor', 'rgb(1,2,3)', 'rgb(1,2)'],
    ['isbn', '978-3-16-148410-0', '978'],
    ['creditcard', '4111 1111 1111 1111', '4111111111111112'],
    ['hostname', 'a.io', 'a.b'],
    ['date-time', '2024-01-01t10:00:00z', '2024-01-01T10:00:00'],
    ['date-time', '2024-01-01T10:00:00-02:00', '2024-01-01 10:00:00Z'],
    ['uri', '/a b', 'https://a:b'],
    ['uri', 'https://a/b?c', 'a b'],
    ['bsonobjectid', '507f1f77bcf86cd799439011', 'x'],
  ])('%s: %s, but not %s', (format, good, bad) => {
    expect([isFormatKnown({ format }), hasFormat(format, good), hasFormat(format, bad)]).toEqual([true, true, false]);
  });
});

test('duplicates in sets and maps', () => {
  const list = (more: JsonObject, items: JsonObject): JsonObject => ({
    type: 'object',
    properties: { l: { type: 'array', ...more, items } },
  });
  expect(
    texts(
      listTypeErrors(
        {
          l: [
            { a: 1, b: 2 },
            { b: 2, a: 1 },
          ],
        },
        structuralOf(list({ 'x-kubernetes-list-type': 'set' }, { type: 'object', 'x-kubernetes-map-type': 'atomic' })),
      ),
    ),
  ).toEqual(['l[1]: Duplicate value: {"b":2,"a":1}']);
  const map = structuralOf(
    list(
      { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['k', 'p'] },
      { type: 'object', properties: { k: { type: 'string' }, p: { type: 'integer', default: 80 } } },
    ),
  );
  expect(
    texts(
      listTypeErrors(
        {
          l: [
            { k: 'a', p: 80 },
            { p: 80, k: 'a' },
            { k: 'a', p: 81 },
          ],
        },
        map,
      ),
    ),
  ).toEqual(['l[1]: Duplicate value: {"k":"a","p":80}']);
  expect(texts(listTypeErrors({ l: [{ p: null }, {}, null] }, map))).toEqual(['l[2]: Duplicate value: {}']);
  expect(texts(listTypeErrors({ l: [{}, 'x', 'x'] }, map))).toEqual([
    'l[1]: Invalid value: "x": must be an object for an array of list-type map',
  ]);
});

test('paths', () => {
  const object = {
    a: { 'b.c': [1, 2, 3] },
    list: [
      { type: 'Ready', n: 2 },
      { type: 'Other', n: 5 },
    ],
    deep: { name: 'x', in: { name: 'y' } },
  };
  const find = (path: string): readonly JsonValue[] => parseJsonPath(path).find(object);
  expect([
    find('.a.b\\.c[0]'),
    find(".a['b\\.c'][-1]"),
    find('.a.b\\.c[0:2]'),
    find('.list[?(@.n>3)].type'),
    find('.list[*].n'),
    find('.deep..name'),
    find('.none.at.all'),
  ]).toEqual([[1], [3], [1, 2], ['Other'], [2, 5], ['x', 'y'], []]);
  for (const bad of ['.a[', '.a[?(@.b==]', '.a[x]', '.a]']) expect(() => parseJsonPath(bad)).toThrow();
});

describe('rules', () => {
  const rules =
    (schema: JsonObject) =>
    (object: JsonObject, old?: JsonObject): readonly string[] =>
      texts(compileRules(structuralOf(schema), { version: defaultKubernetesVersion })?.errors(object, old) ?? []);

  test('each rule is evaluated at its own path, and reports errors there or at its fieldPath', () => {
    const check = rules({
      type: 'object',
      properties: {
        spec: {
          type: 'object',
          properties: {
            min: { type: 'integer' },
            max: { type: 'integer' },
            tags: {
              type: 'array',
              items: {
                type: 'string',
                'x-kubernetes-validations': [
                  { rule: "self != 'x'", messageExpression: "'not ' + self", reason: 'FieldValueForbidden' },
                ],
              },
            },
            m: {
              type: 'object',
              additionalProperties: { type: 'integer', 'x-kubernetes-validations': [{ rule: 'self > 0' }] },
            },
          },
          'x-kubernetes-validations': [{ rule: 'self.min <= self.max', message: 'min above max', fieldPath: '.min' }],
        },
      },
    });
    expect(check({ spec: { min: 2, max: 1, tags: ['a', 'x'], m: { k: 0 } } })).toEqual([
      'spec.min: Invalid value: min above max',
      'spec.m[k]: Invalid value: 0: failed rule: self > 0',
      'spec.tags[1]: Forbidden: not x',
    ]);
    expect(check({ spec: { min: 1 } })).toEqual([
      'spec: Invalid value: no such key: max evaluating rule: min above max',
    ]);
  });

  test('transition rules need an old value, unless it is optional', () => {
    const check = rules({
      type: 'object',
      properties: {
        a: { type: 'string', 'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'is fixed' }] },
        b: {
          type: 'string',
          'x-kubernetes-validations': [
            { rule: "oldSelf.hasValue() || self == 'first'", optionalOldSelf: true, message: 'begins with first' },
          ],
        },
      },
    });
    expect(check({ a: '1', b: 'first' })).toEqual([]);
    expect(check({ b: 'other' })).toEqual(['b: Invalid value: "other": begins with first']);
    expect(check({ a: '2', b: 'other' }, { a: '1', b: 'first' })).toEqual(['a: Invalid value: "2": is fixed']);
  });

  test('unchanged invalid values are accepted in an update', () => {
    const check = rules({
      type: 'object',
      properties: { a: { type: 'integer', 'x-kubernetes-validations': [{ rule: 'self > 5' }] }, b: { type: 'string' } },
    });
    expect(check({ a: 1, b: 'y' }, { a: 1, b: 'x' })).toEqual([]);
    expect(check({ a: 2 }, { a: 1 })).toHaveLength(1);
  });

  test('the cost budget of one object is limited', () => {
    const big = {
      type: 'object',
      properties: {
        l: {
          type: 'array',
          items: { type: 'integer' },
          'x-kubernetes-validations': [{ rule: 'self.all(x, self.all(y, x + y >= 0))', message: 'm' }],
        },
      },
    };
    expect(rules(big)({ l: Array.from({ length: 3000 }, (_, index) => index) })[0]).toContain(
      'no further validation rules will be run',
    );
  });

  test('errors in rules are reported when the CRD is written', () => {
    const of = (rule: JsonObject, more: JsonObject = {}): readonly string[] =>
      errorsOfSchema({
        type: 'object',
        properties: { a: { type: 'string', maxLength: 5, ...more, 'x-kubernetes-validations': [rule] } },
      });
    const at = 's.properties[a].x-kubernetes-validations[0]';
    expect(of({ rule: 'self.size() > 1', fieldPath: '.x' })).toEqual([
      `${at}.fieldPath: Invalid value: ".x": must be a valid path`,
    ]);
    expect(of({ rule: 'true', optionalOldSelf: true })).toEqual([
      `${at}.optionalOldSelf: Invalid value: true: may not be set if oldSelf is not used in rule`,
    ]);
    expect(of({ rule: 'self == oldSelf' })).toEqual([]);
    expect(
      errorsOfSchema({
        type: 'object',
        properties: {
          l: {
            type: 'array',
            maxItems: 3,
            items: { type: 'string', maxLength: 3, 'x-kubernetes-validations': [{ rule: 'self == oldSelf' }] },
          },
        },
      }),
    ).toEqual([
      's.properties[l].items.x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within s.properties[l]',
    ]);
  });
});

test('schemas that are not structural', () => {
  const open = { type: 'object', anyOf: [{ properties: { b: { minLength: 1 } } }] };
  expect(errorsOfSchema(open)).toEqual([
    's.properties[b]: Required value: because it is defined in s.anyOf[0].properties[b]',
  ]);
  expect(errorsOfSchema({ type: 'object', properties: { a: open } })).toEqual([]);
  expect(
    errorsOfSchema({
      type: 'object',
      properties: { a: { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }] } },
    }),
  ).toEqual([]);
  expect(
    errorsOfSchema({
      type: 'object',
      properties: {
        a: { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
      },
    }),
  ).toEqual([]);
  expect(errorsOfSchema({ type: 'object', additionalProperties: { type: 'string' } })).toEqual([
    's.additionalProperties: Forbidden: must not be used at the root',
  ]);
  expect(errorsOfSchema({ type: 'object', 'x-kubernetes-map-type': 'atomic' }, true)[0]).toMatch(
    /^s: Invalid value: .* fields are allowed at the root of the schema if the status subresource is enabled$/,
  );
});

test('errors identify two versions by their index', () => {
  const errors = texts(
    definitionErrors({
      metadata: { name: 'x.a.b' },
      status: { storedVersions: ['v1'] },
      spec: {
        group: 'a.b',
        scope: 'Namespaced',
        names: { plural: 'x', singular: 'x', kind: 'X', listKind: 'XList' },
        versions: [
          { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
          { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'string' } } },
        ],
      },
    }),
  );
  const shown =
    'spec.versions: Invalid value: [{"Name":"v1","Served":true,"Storage":true,"Deprecated":false,"DeprecationWarning":null,"Schema":{"OpenAPIV3Schema":';
  expect(errors).toEqual([
    'spec.versions[1].schema.openAPIV3Schema.type: Invalid value: "string": must be object at the root',
    expect.stringContaining(shown),
    expect.stringContaining('must have exactly one version marked as storage version'),
  ]);
});

test('a shape has the list and map types of the schema', () => {
  const shape = resourceShape(
    structuralOf({
      type: 'object',
      properties: {
        spec: {
          type: 'object',
          properties: {
            m: {
              type: 'array',
              'x-kubernetes-list-type': 'map',
              'x-kubernetes-list-map-keys': ['k'],
              items: { type: 'object', properties: { k: { type: 'string', default: 'd' } } },
            },
            a: { type: 'object', 'x-kubernetes-map-type': 'atomic' },
          },
        },
      },
    }),
  );
  const spec = shape.map?.field('spec')?.map;
  expect([
    spec?.field('m')?.list?.keys,
    spec?.field('a')?.map?.atomic,
    shape.map?.field('metadata')?.map?.field('labels')?.map?.atomic,
  ]).toEqual([[{ name: 'k', default: 'd' }], true, false]);
});

describe('rules in 1.37', () => {
  const set = (items: JsonObject): JsonObject => ({ type: 'array', 'x-kubernetes-list-type': 'set', items });
  const properties = {
    text: { type: 'string', maxLength: 9 },
    numbers: { ...set({ type: 'integer' }), maxItems: 9 },
    lists: set({ type: 'array', items: { type: 'integer' } }),
    map: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['k'],
      items: { type: 'object', required: ['k'], properties: { k: { type: 'string' } } },
    },
  };
  const schemaWith = (rule: string): JsonObject => ({
    type: 'object',
    properties,
    'x-kubernetes-validations': [{ rule }],
  });
  const object = { text: 'ab', numbers: [1, 2], lists: [[1]], map: [{ k: 'a' }, { k: 'b' }] };
  const errorsOf = (rule: string, version: '1.36' | '1.37'): string | undefined =>
    compileRules(structuralOf(schemaWith(rule)), { version })
      ?.errors(object, undefined)
      .map(({ message }) => message)
      .join();

  test.each([
    'self.numbers.includes(2) && !self.numbers.includes(3)',
    "self.text.includes('ab') && !self.text.includes('a')",
    'self.numbers != [1, 1]',
    'self.map != [self.map[0], self.map[0]]',
  ])('%s holds only from 1.37 on', (rule) => {
    expect(errorsOf(rule, '1.36')).toMatch(rule.includes('includes') ? /rule compile error/ : /failed rule/);
    expect(errorsOf(rule, '1.37')).toBe('');
  });

  test('+ keeps the semantics of a set, which needs scalar items', () => {
    expect(errorsOf('self.numbers + [2, 3, 3] == [3, 2, 1]', '1.37')).toBe('');
    expect(errorsOf('self.lists == self.lists', '1.37')).toContain('only supported on lists of scalar values');
  });

  test('only a stored rule can call includes() by default', () => {
    const definition = (): JsonObject => ({
      spec: { versions: [{ name: 'v1', schema: { openAPIV3Schema: schemaWith('self.numbers.includes(1)') } }] },
    });
    const { validate, validateUpdate } = customResourceDefinition(new Features('1.37'));
    const compatible = customResourceDefinition(new Features('1.37', {}, '1.37'));
    const results = [
      validate?.(definition()),
      validateUpdate?.(definition(), definition()),
      compatible.validate?.(definition()),
    ];
    expect(results.map((errors) => JSON.stringify(errors).includes('undeclared reference'))).toEqual([
      true,
      false,
      false,
    ]);
  });
});
