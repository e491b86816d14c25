import * as fc from 'fast-check';
import { diffJson, applyJsonDiff } from './json-diff.ts';

test('contains only the fields that differ', () => {
  expect(diffJson({ a: 1, b: [1, 2], c: 3 }, { a: 1, b: [1, 5, 6] })).toEqual({ b: { 1: [5], 2: [6] }, c: 0 });
  expect(diffJson({ a: { b: [{ c: 1 }] } }, { a: { b: [{ c: 1 }] } })).toBeUndefined();
  expect(diffJson({ a: [1, 2] }, { a: [1] })).toEqual({ a: [[1]] });
});

test('applying a diff restores the new value', async () => {
  const json = fc.jsonValue({ maxDepth: 4 }).map((value): unknown => JSON.parse(JSON.stringify(value)));
  await fc.assert(
    fc.property(json, json, (before, after) => {
      const reuse: unknown = JSON.parse(JSON.stringify({ difference: diffJson(before, after) }));
      const { difference } = reuse as { readonly difference?: ReturnType<typeof diffJson> };
      expect(applyJsonDiff(before, difference)).toEqual(after);
    }),
  );
});

test('treats __proto__ as an ordinary key', () => {
  const after: unknown = JSON.parse('{"__proto__": {"polluted": true}}');
  const made = applyJsonDiff({}, diffJson({}, after));
  expect(JSON.stringify(made)).toBe(JSON.stringify(after));
  expect(({} as { readonly polluted?: boolean }).polluted).toBeUndefined();
});
