import { describe, expect, test } from '@jest/globals';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { compile } from '../compile.ts';
import { declareEnvironment } from '../environment.ts';
import { CelError } from '../errors.ts';
import { formatType, objectType, stringType } from '../types.ts';
import { escapeFieldName } from './field-names.ts';
import { lazyObject } from './lazy-object.ts';
import { applyConfigurationType, checkObjectTypeNames, mutationTypes } from './mutation-types.ts';
import { cardinalityMax, celTypeOfSchema, requestSizeMax, schemaTypeOf } from './schema-type.ts';
import type { CelSchema } from './cel-schema.ts';
import { toCel } from './to-cel.ts';
import { toJson } from './to-json.ts';

test.each([
  ['a', 'a'],
  ['a-b', 'a__dash__b'],
  ['a.b', 'a__dot__b'],
  ['a/b', 'a__slash__b'],
  ['a__b', 'a__underscores__b'],
  ['a___b', 'a__underscores___b'],
  ['if', '__if__'],
  ['namespace', '__namespace__'],
  ['int', 'int'],
  ['1a', undefined],
  ['', undefined],
  ['a b', undefined],
  ['é', undefined],
  ['_a', '_a'],
])('the property %j is the field %j', (property, field) => expect(escapeFieldName(property)).toBe(field));

describe('types of schemas', () => {
  test.each<[CelSchema, string | undefined]>([
    [{ type: 'string' }, 'string'],
    [{ type: 'string', format: 'byte' }, 'bytes'],
    [{ type: 'string', format: 'date' }, 'timestamp'],
    [{ type: 'string', format: 'duration' }, 'duration'],
    [{ type: 'integer' }, 'int'],
    [{ type: 'number' }, 'double'],
    [{ type: 'boolean' }, 'bool'],
    [{ type: 'array', items: { type: 'integer' } }, 'list(int)'],
    [{ type: 'object', additionalProperties: { type: 'string' } }, 'map(string, string)'],
    [{ type: 'object' }, 'object'],
    [{ 'x-kubernetes-int-or-string': true }, 'dyn'],
    [{ 'x-kubernetes-preserve-unknown-fields': true }, undefined],
    [{ type: 'array', items: { 'x-kubernetes-preserve-unknown-fields': true } }, undefined],
    [{ type: 'array' }, undefined],
  ])('%j', (schema, name) => {
    const type = celTypeOfSchema(schema, defaultKubernetesVersion);
    expect(type === undefined ? undefined : formatType(type)).toBe(name);
  });

  test('sizes come from the schema or from the limit of a request', () => {
    expect(celTypeOfSchema({ type: 'string', maxLength: 10 }, defaultKubernetesVersion)).toMatchObject({ maxSize: 40 });
    expect(celTypeOfSchema({ type: 'string' }, defaultKubernetesVersion)).toMatchObject({
      maxSize: requestSizeMax - 2,
    });
    expect(celTypeOfSchema({ type: 'string', enum: ['a', 'long'] }, defaultKubernetesVersion)).toMatchObject({
      maxSize: 4,
    });
    expect(
      schemaTypeOf(
        {
          type: 'object',
          properties: { name: { type: 'string' }, d: { type: 'integer', default: 1 } },
          required: ['name', 'd'],
        },
        false,
        'object',
        defaultKubernetesVersion,
      )?.minSerializedSize,
    ).toBe(12);
    expect(cardinalityMax(2)).toBe(1048576);
  });

  test('the root of a resource has its metadata fields', () => {
    const environment = declareEnvironment({
      variables: {
        self:
          celTypeOfSchema(
            { type: 'object', properties: { spec: { type: 'object' } } },
            defaultKubernetesVersion,
            true,
          ) ?? stringType,
      },
    });
    expect(formatType(compile('self.metadata.name + self.kind', environment).resultType)).toBe('string');
    expect(() => compile('self.metadata.labels', environment)).toThrow("undefined field 'labels'");
  });
});

describe('values of schemas', () => {
  const schema: CelSchema = {
    type: 'object',
    properties: {
      'a-b': { type: 'integer' },
      n: { type: 'integer', nullable: true },
      at: { type: 'string', format: 'date-time' },
      bytes: { type: 'string', format: 'byte' },
      hidden: { 'x-kubernetes-preserve-unknown-fields': true },
      list: { type: 'array', items: { type: 'object', properties: { x: { type: 'number' } } } },
      big: { type: 'number' },
    },
  };
  const type = celTypeOfSchema(schema, defaultKubernetesVersion) ?? stringType;
  const environment = declareEnvironment({ variables: { self: type, oldSelf: type } });
  const self = toCel(
    { 'a-b': 1, n: null, at: '2020-01-01T00:00:00Z', bytes: 'YQ==', hidden: 1, list: [{ x: 1 }], big: 2, extra: 'e' },
    type,
  );

  test.each([
    'self.a__dash__b == 1',
    '!has(self.n)',
    "self.at == timestamp('2020-01-01T00:00:00Z')",
    "self.bytes == b'a'",
    'self.list[0].x == 1.0',
    'type(self.big) == double',
    'self == oldSelf',
    'self.list == oldSelf.list',
  ])('%s', (rule) => expect(compile(rule, environment).evaluate({ self, oldSelf: self })).toBe(true));

  test('undeclared fields cannot be accessed, but count in equality', () => {
    expect(() => compile('self.hidden', environment)).toThrow("undefined field 'hidden'");
    expect(() => compile('self.extra', environment)).toThrow("undefined field 'extra'");
    const other = toCel(
      { 'a-b': 1, n: null, at: '2020-01-01T00:00:00Z', bytes: 'YQ==', hidden: 2, list: [{ x: 1 }], big: 2, extra: 'e' },
      type,
    );
    expect(compile('self == oldSelf', environment).evaluate({ self, oldSelf: other })).toBe(false);
  });

  test('data that does not match its format fails on access', () => {
    const wrong = toCel({ at: 'yesterday', 'a-b': 'x' }, type);
    expect(compile('self.at.getFullYear()', environment).tryEvaluate({ self: wrong })).toMatchObject({
      kind: 'error',
      message: 'Invalid date-time formatted string yesterday',
    });
    expect(compile('self.a__dash__b > 0 || true', environment).evaluate({ self: wrong })).toBe(true);
  });
});

describe('lazy objects', () => {
  test('a field is computed on first access, and once', () => {
    let runs = 0;
    const variables = lazyObject({
      a: () => BigInt(++runs),
      broken: () => {
        throw new CelError('runtime', 'no such key: z');
      },
    });
    const environment = declareEnvironment({
      variables: { variables: objectType('variables', { a: { kind: 'int' }, broken: { kind: 'dyn' } }) },
    });
    expect(compile('true || variables.a > 0', environment).evaluate({ variables })).toBe(true);
    expect(runs).toBe(0);
    expect(compile('variables.a + variables.a', environment).evaluate({ variables })).toBe(2n);
    expect(compile('variables.broken == 1', environment).tryEvaluate({ variables })).toMatchObject({
      kind: 'error',
      message: 'no such key: z',
    });
    expect(compile('variables.broken == 1 || true', environment).evaluate({ variables })).toBe(true);
  });
});

describe('mutation', () => {
  const environment = declareEnvironment({
    variables: { object: { kind: 'dyn' } },
    resolveObject: mutationTypes,
    libraries: ['jsonpatch'],
  });

  test('an apply configuration', () => {
    const program = compile(
      'Object{metadata: Object.metadata{labels: {"mutated": "yes"}}, spec: Object.spec{replicas: object.n + 1, ?absent: object.?zzz}}',
      environment,
    );
    expect(formatType(program.resultType)).toBe(applyConfigurationType.name);
    const value = program.evaluate({ object: toCel({ n: 1 }) });
    expect(toJson(value)).toEqual({ metadata: { labels: { mutated: 'yes' } }, spec: { replicas: 2 } });
    expect(checkObjectTypeNames(value)).toEqual([]);
    expect(checkObjectTypeNames(compile('Object{spec: Object.status{a: 1}}', environment).evaluate({}))).toEqual([
      'unexpected type name "Object.status", expected "Object.spec", which matches field name path from root Object type',
    ]);
  });

  test('JSON patches', () => {
    const program = compile(
      '[JSONPatch{op: "add", path: "/metadata/annotations/" + jsonpatch.escapeKey("a/b"), value: {"by": "policy"}}]',
      environment,
    );
    expect(formatType(program.resultType)).toBe('list(JSONPatch)');
    expect(toJson(program.evaluate({}))).toEqual([
      { op: 'add', path: '/metadata/annotations/a~1b', value: { by: 'policy' } },
    ]);
    expect(() => compile('JSONPatch{op: 1}', environment)).toThrow(
      "expected type of field 'op' is 'string' but provided type is 'int'",
    );
    expect(() => compile('JSONPatch{nope: 1}', environment)).toThrow("undefined field 'nope'");
  });

  test('values without a JSON form are rejected by name', () => {
    expect(() => toJson(compile('{1: 2}', environment).evaluate({}))).toThrow('map key "1" is of type int, not string');
    expect(() => toJson(compile("quantity('1')", environment).evaluate({}))).toThrow(
      'a value of type kubernetes.Quantity cannot be JSON',
    );
  });
});
