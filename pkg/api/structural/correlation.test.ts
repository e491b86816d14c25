import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { compileRules } from './rule-set.ts';
import { structuralOf } from './schema.ts';
import { valueErrors } from './validate-value.ts';

const object = (properties: JsonObject, more?: JsonObject): JsonObject => ({ type: 'object', properties, ...more });
const withRule = (rule: string): JsonObject => ({ type: 'integer', 'x-kubernetes-validations': [{ rule }] });

function failedFields(schema: JsonObject, a: JsonObject['a'], old: JsonObject['a']): readonly string[] {
  const root = object({ a: schema, b: { type: 'integer' } });
  const rules = compileRules(structuralOf(root), { version: defaultKubernetesVersion });
  const next = { a, b: 1 };
  const errors = [...valueErrors(root, next, { old: { a: old } }), ...(rules?.errors(next, { a: old }) ?? [])];
  return errors.map(({ field }) => field);
}

test('a transition rule applies inside an atomic map', () => {
  const schema = object({ n: withRule('self == oldSelf') }, { 'x-kubernetes-map-type': 'atomic' });
  expect(failedFields(schema, { n: 2 }, { n: 1 })).toEqual(['a.n']);
});

test('an item that cannot be matched may stay invalid while its list is unchanged', () => {
  const schema = { type: 'array', items: withRule('self > 0') };
  expect(failedFields(schema, [0], [0])).toEqual([]);
  expect(failedFields(schema, [0, 1], [0])).toEqual(['a[0]']);
});

test('a keyed list in another order is unchanged', () => {
  const keyed = { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['n'] };
  const schema = { type: 'array', maxItems: 1, items: object({ n: { type: 'integer' } }), ...keyed };
  expect(failedFields(schema, [{ n: 1 }, { n: 2 }], [{ n: 2 }, { n: 1 }])).toEqual([]);
  expect(failedFields(schema, [{ n: 1 }, { n: 3 }], [{ n: 2 }, { n: 1 }])).toEqual(['a']);
});

test('a map with a field that has no schema counts as changed', () => {
  const schema = object({ n: { type: 'integer' } }, { minProperties: 2, 'x-kubernetes-preserve-unknown-fields': true });
  expect(failedFields(schema, { n: 1 }, { n: 1 })).toEqual([]);
  expect(failedFields(schema, { other: 1 }, { other: 1 })).toEqual(['a']);
});
