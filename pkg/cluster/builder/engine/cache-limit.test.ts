import { entriesToDrop, type CacheEntry } from './cache-limit.ts';

const entries: readonly CacheEntry[] = [
  { id: 'base', parents: [], bytes: 50, usedMs: 1 },
  { id: 'old', parents: ['base'], bytes: 10, usedMs: 2 },
  { id: 'new', parents: ['base'], bytes: 10, usedMs: 4 },
  { id: 'empty', parents: [], bytes: 0, usedMs: 3 },
];

test.each([
  [75, []],
  [65, ['old']],
  [55, ['old', 'new']],
  [0, ['base', 'old', 'new', 'empty']],
])('a limit of %d bytes drops %j', (bytesMax, ids) => {
  expect(entriesToDrop(entries, bytesMax)).toEqual(ids);
});
