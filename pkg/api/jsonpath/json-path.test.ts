import { parseJsonPath } from './json-path.ts';
import type { JsonValue } from '../../base/json.ts';

test('a path with multiplying matches returns nothing instead of running forever', () => {
  const value = { a: { b: { c: { d: { e: { name: 'x' } } } } } };
  expect(parseJsonPath('..name').find(value)).toEqual(['x']);
  const deep = Array.from({ length: 60 }).reduce<JsonValue>((a) => ({ a }), 1);
  expect(parseJsonPath('..a..a').find(deep)).toHaveLength((60 * 59) / 2);
  expect(parseJsonPath('..a'.repeat(10)).find(deep)).toEqual([]);
  expect(parseJsonPath(`.a${"['','']".repeat(500)}`).find({ a: [] })).toEqual([]);
});

test('a wildcard yields list fields whole', () => {
  expect(parseJsonPath('.*').find({ a: [1, 2], b: 3 })).toEqual([[1, 2], 3]);
});

test('deeply nested filters are rejected', () => {
  const path = `.a${'[?(@'.repeat(20_000)}${')]'.repeat(20_000)}`;
  expect(() => parseJsonPath(path)).toThrow('the path is too long');
});
