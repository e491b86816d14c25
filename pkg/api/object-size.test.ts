import { isSmallChange } from './object-size.ts';

const before = { spec: { items: Array.from({ length: 100_000 }, () => 'a') } };
const nested = (depth: number): object => (depth === 0 ? {} : { a: nested(depth - 1) });

test.each([
  ['a label', { metadata: { labels: { a: 'b' } } }, true],
  ['many items', { status: Array.from({ length: 3000 }, () => 1) }, false],
  ['a long string', { status: 'a'.repeat(100_000) }, false],
  ['a long key', { ['a'.repeat(100_000)]: 1 }, false],
  ['deep nesting', { status: nested(100) }, false],
  ['a second reference to a large value', { status: before.spec }, false],
])('adding %s', (_name, added, isSmall) => {
  expect(isSmallChange({ ...before, ...added }, before)).toBe(isSmall);
});
