import { parseJsonPath } from './json-path.ts';

test('a path whose matches multiply finds nothing instead of running without end', () => {
  const value = { a: { b: { c: { d: { e: { name: 'x' } } } } } };
  expect(parseJsonPath('..name').find(value)).toEqual(['x']);
  expect(parseJsonPath(`${'..'.repeat(500)}name`).find(value)).toEqual([]);
});

test('deeply nested filters are rejected', () => {
  const path = `.a${'[?(@'.repeat(20_000)}${')]'.repeat(20_000)}`;
  expect(() => parseJsonPath(path)).toThrow('the path is too long');
});
