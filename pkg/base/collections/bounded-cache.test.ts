import { BoundedCache } from './bounded-cache.ts';

test('a full cache evicts the least recently used entry', () => {
  const cache = new BoundedCache<number, string>(4);
  for (const key of [1, 2, 3]) cache.set(key, `value ${key}`);
  expect(cache.get(1)).toBe('value 1');
  for (const key of [4, 5, 6]) cache.set(key, `value ${key}`);
  expect([1, 2, 3, 4, 5, 6].map((key) => cache.get(key) !== undefined)).toEqual([true, false, false, true, true, true]);
  expect(cache.size).toBe(4);
});

test('a cache enforces its byte limit and skips oversized entries', () => {
  const cache = new BoundedCache<string, number>(1000, 800);
  for (let i = 0; i < 20; i++) cache.set(String(i).padEnd(40), i, 60);
  cache.set('a'.repeat(101), 0);
  expect([cache.size, cache.get('11'.padEnd(40)), cache.get('12'.padEnd(40))]).toEqual([8, undefined, 12]);
});
