import { expect, test } from '@jest/globals';
import type { JsonObject } from '../../../base/json.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { behaviorOf } from '../behaviors.ts';
import { customTable } from '../../structural/custom-columns.ts';

const behavior = behaviorOf('apiextensions.k8s.io', 'v1', 'CustomResourceDefinition', defaultFeatures);
const openAPIV3Schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      properties: { size: { type: 'integer' }, list: { type: 'array', items: { type: 'string' } } },
    },
  },
};

function found(version: JsonObject): readonly string[] {
  const names = { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' };
  const definition: JsonObject = {
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      names,
      scope: 'Namespaced',
      conversion: { strategy: 'None' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema }, ...version }],
    },
    status: { storedVersions: ['v1'] },
  };
  return (behavior?.validate?.(definition) ?? []).map(({ field, message }) => `${field}: ${message}`);
}

test('the JSON path of a column must only begin like one', () => {
  const column = (jsonPath: string): JsonObject => ({
    additionalPrinterColumns: [{ name: 'A', type: 'string', jsonPath }],
  });
  expect(found(column('.spec.a[?(@.b'))).toEqual([]);
  expect(found(column('spec'))).toEqual([
    'spec.additionalPrinterColumns[0].JSONPath: Invalid value: "spec": must be a simple json path starting with .',
  ]);
  const table = customTable([
    { name: 'A', type: 'string', jsonPath: '.spec.a' },
    { name: 'B', type: 'string', jsonPath: '.spec.a[?(@.b' },
    { name: 'C', type: 'string', jsonPath: '.spec.c' },
  ]);
  expect(table.columns.map(({ name }) => name)).toEqual(['Name', 'A']);
  expect(table.row({ metadata: { name: 'x' }, spec: { a: null } }, 0)).toEqual({ cells: ['x', '<no value>'] });
});

test('map cells are JSON without HTML escapes, empty dates are unknown', () => {
  const { row } = customTable([
    { name: 'O', type: 'string', jsonPath: '.spec.o' },
    { name: 'D', type: 'date', jsonPath: '.spec.d' },
  ]);
  expect(row({ metadata: { name: 'x' }, spec: { o: { k: '<a>' }, d: '' } }, 0).cells).toEqual([
    'x',
    '{"k":"\\u003ca\\u003e"}',
    '<unknown>',
  ]);
});

test('only deprecated versions may have a warning', () => {
  expect(found({ deprecated: true, deprecationWarning: 'old' })).toEqual([]);
  expect(found({ deprecationWarning: '' })).toEqual([
    'spec.versions[0].deprecationWarning: Invalid value: "": can only be set for deprecated versions',
  ]);
});

test('selectable fields must be scalars', () => {
  const select = (...paths: readonly string[]): readonly string[] =>
    found({ selectableFields: paths.map((jsonPath) => ({ jsonPath })) });
  expect(select('.spec.size')).toEqual([]);
  expect(select('.spec.list', '.spec.list').map((text) => text.split(':')[1]?.trim())).toEqual([
    'Invalid value',
    'Invalid value',
    'Duplicate value',
  ]);
});

const embedded = (more: JsonObject): JsonObject => ({
  type: 'object',
  'x-kubernetes-embedded-resource': true,
  'x-kubernetes-preserve-unknown-fields': true,
  ...more,
});
const rule = { rule: 'self == oldSelf' };

test.each<[string, JsonObject, readonly string[]]>([
  [
    'metadata of a default that cannot be read',
    embedded({ default: { metadata: { name: 4 } } }),
    [
      '.default.metadata: Invalid value: {"name":4}: json: cannot unmarshal number into Go struct field ObjectMeta.name of type string',
    ],
  ],
  [
    'a default inside of metadata that cannot be read',
    embedded({ properties: { metadata: { type: 'object', properties: { name: { type: 'string', default: 4 } } } } }),
    [
      '.properties[metadata].properties[name].default: Invalid value: 4: must result in valid metadata: metadata: Invalid value: {"name":4}: json: cannot unmarshal number into Go struct field ObjectMeta.name of type string',
    ],
  ],
  ['a kind that is no text', embedded({ default: { kind: 4 } }), ['.default.kind: Invalid value: 4: must be a string']],
  [
    'old values below a map of unknown type',
    {
      type: 'object',
      'x-kubernetes-map-type': 'other',
      properties: { b: { type: 'string', maxLength: 5, 'x-kubernetes-validations': [rule] } },
    },
    [
      '.x-kubernetes-map-type: Unsupported value: "other": supported values: "atomic", "granular"',
      '.properties[b].x-kubernetes-validations[0].rule: Invalid value: "self == oldSelf": oldSelf cannot be used on the uncorrelatable portion of the schema within spec.validation.openAPIV3Schema.properties[a]',
    ],
  ],
])('%s', (_, a, errors) => {
  expect(found({ schema: { openAPIV3Schema: { type: 'object', properties: { a } } } })).toEqual(
    errors.map((text) => `spec.validation.openAPIV3Schema.properties[a]${text}`),
  );
});

test('the cost of rules in an unchanged schema is not checked', () => {
  const messageExpression = Array.from({ length: 8 }, (_, index) => `self[${String(index)}]`).join(' + ');
  const version = (name: string, description: string): JsonObject => ({
    name,
    served: true,
    storage: name === 'v1',
    schema: {
      openAPIV3Schema: {
        type: 'object',
        description,
        properties: {
          l: {
            type: 'array',
            items: { type: 'string' },
            'x-kubernetes-validations': [{ rule: 'true', messageExpression }],
          },
        },
      },
    },
  });
  const definition = (...versions: readonly JsonObject[]): JsonObject => ({
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      names: { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' },
      scope: 'Cluster',
      versions,
    },
    status: { storedVersions: ['v1'] },
  });
  const errors =
    behavior?.validateUpdate?.(
      definition(version('v1', 'same'), version('v2', 'new')),
      definition(version('v1', 'same'), version('v2', 'old')),
    ) ?? [];
  expect(errors.map(({ field }) => field)).toEqual([
    'spec.versions[1].schema.openAPIV3Schema.properties[l].x-kubernetes-validations[0].messageExpression',
  ]);
});
