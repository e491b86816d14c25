import type { JsonObject } from '../../../base/json.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { behaviorOf } from '../behaviors.ts';

const behavior = behaviorOf('apiextensions.k8s.io', 'v1', 'CustomResourceDefinition', defaultFeatures);

function definition(field: JsonObject | undefined, spec: JsonObject = {}, version: JsonObject = {}): JsonObject {
  const openAPIV3Schema = { type: 'object', properties: { spec: { type: 'object', properties: { field } } } };
  return {
    metadata: { name: 'things.example.com', resourceVersion: '1' },
    spec: {
      group: 'example.com',
      names: { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' },
      scope: 'Namespaced',
      conversion: { strategy: 'None' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          ...(field === undefined ? {} : { schema: { openAPIV3Schema } }),
          ...version,
        },
      ],
      ...spec,
    },
    status: { storedVersions: ['v1'] },
  };
}

const review = (...conversionReviewVersions: readonly string[]): JsonObject => ({
  conversion: {
    strategy: 'Webhook',
    webhook: { conversionReviewVersions, clientConfig: { url: 'https://example.com/convert' } },
  },
});
const names = Array.from('abcdefghi');
const many: JsonObject = {
  type: 'object',
  properties: Object.fromEntries(names.map((name) => [name, { type: 'string' }])),
};
const selected = (count: number): JsonObject => ({
  selectableFields: names.slice(0, count).map((name) => ({ jsonPath: `.spec.field.${name}` })),
});
const list = (type: string, items: JsonObject): JsonObject => ({
  type: 'array',
  'x-kubernetes-list-type': type,
  ...(type === 'map' ? { 'x-kubernetes-list-map-keys': ['a'] } : {}),
  items: { type: 'object', ...items },
});
const text: JsonObject = { type: 'string' };
const loose = { preserveUnknownFields: true };

test.each([
  ['a version without a schema', definition(undefined, loose), definition(text, loose)],
  ['a schema that is not structural', definition({}, loose), definition(text, loose)],
  ['an unknown type', definition({ type: 'text' }, loose), definition(text, loose)],
  [
    'a default with unknown members',
    definition({ type: 'object', properties: {}, default: { a: 1 } }),
    definition({ type: 'object', properties: {}, default: {} }),
  ],
  ['a set of objects', definition(list('set', {})), definition(list('set', { 'x-kubernetes-map-type': 'atomic' }))],
  [
    'a key that can be missing',
    definition(list('map', { properties: { a: text } })),
    definition(list('map', { properties: { a: text }, required: ['a'] })),
  ],
  ['no review version that we know', definition(text, review('v2')), definition(text, review('v1'))],
  ['nine selectable fields', definition(many, {}, selected(9)), definition(many, {}, selected(8))],
])('an update may keep %s, but not introduce it', (_, old, sound) => {
  const errors = (next: JsonObject, before: JsonObject): number =>
    behavior?.validateUpdate?.(next, before).length ?? -1;
  expect([errors(old, old), errors(sound, old), errors(sound, sound)]).toEqual([0, 0, 0]);
  const spec = old['spec'] as JsonObject;
  const withShortName = { ...old, spec: { ...spec, names: { ...(spec['names'] as JsonObject), shortNames: ['t'] } } };
  expect(errors(withShortName, old)).toBe(0);
  expect(errors(old, sound)).toBeGreaterThan(0);
});

test('a non-structural schema must be made structural before pruning is enabled', () => {
  const errors = behavior?.validateUpdate?.(definition({}), definition({}, loose)) ?? [];
  expect(errors.map(({ message }) => message)).toEqual([
    'Required value: must not be empty for specified object fields',
  ]);
});
