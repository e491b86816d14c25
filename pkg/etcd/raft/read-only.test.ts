import { ReadOnlyQueue } from './read-only.ts';

describe('pending reads', () => {
  test('a confirmed read releases all before it, in order', () => {
    const reads = new ReadOnlyQueue();
    for (const context of ['a', 'b', 'c']) reads.add(context, 7, 2n, 1n);
    expect(reads.acknowledge('b', 3n)).toEqual(new Set([1n, 3n]));
    expect(reads.take('b').map((read) => read.context)).toEqual(['a', 'b']);
    expect([reads.size, reads.lastContext]).toEqual([1, 'c']);
    reads.take('c');
    expect([reads.size, reads.lastContext]).toEqual([0, '']);
  });
  test('a repeated read keeps its position and index', () => {
    const reads = new ReadOnlyQueue();
    reads.add('a', 7, 2n, 1n);
    reads.add('a', 9, 2n, 1n);
    expect(reads.take('a').map((read) => read.index)).toEqual([7]);
  });
  test('an unknown read has no effect', () => {
    const reads = new ReadOnlyQueue();
    expect(reads.acknowledge('x', 2n)).toBeUndefined();
    reads.add('a', 7, 2n, 1n);
    expect(reads.newest((acks) => acks.has(1n))).toBe('a');
    expect(reads.newest((acks) => acks.has(2n))).toBeUndefined();
  });
  test('rejects reads beyond the limit', () => {
    const reads = new ReadOnlyQueue();
    for (let i = 0; i < reads.limit; i++) expect(reads.add(`r${i}`, 1, 1n, 1n)).toBe(true);
    expect(reads.add('one more', 1, 1n, 1n)).toBe(false);
  });
});
