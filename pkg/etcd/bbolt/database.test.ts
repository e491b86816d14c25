import * as fc from 'fast-check';
import { sweepSize } from '../../base/testing/sweep-size.ts';
import { checkDatabase } from './check.ts';
import { writeDatabase } from './database-writer.ts';
import { Database, type PageSource } from './database.ts';
import type { TreeItem } from './tree-builder.ts';

type Content = Record<string, readonly (readonly [key: string, value: string])[]>;

function sourceOf(bytes: Buffer): PageSource {
  return { size: bytes.length, read: (position, length) => bytes.subarray(position, position + length) };
}
function treeItem([key, value]: readonly [string, string]): TreeItem {
  const bytes = Buffer.from(value);
  return {
    key: Buffer.from(key),
    valueBytes: bytes.length,
    writeValue: (out, at) => {
      bytes.copy(out, at);
    },
  };
}
function write(content: Content): Buffer {
  return Buffer.concat([
    ...writeDatabase(Object.entries(content).map(([name, items]) => ({ name, items: () => items.map(treeItem) }))),
  ]);
}
function read(bytes: Buffer): Content {
  const database = Database.open(sourceOf(bytes));
  return Object.fromEntries(
    [...database.buckets()].map(({ name, root }) => [
      name,
      [...database.items(root)].map((item) => [item.key.toString(), item.value.toString()] as const),
    ]),
  );
}
function numbered(count: number, valueBytes: number): [string, string][] {
  return Array.from({ length: count }, (_, i) => [String(i).padStart(10, '0'), 'v'.repeat(valueBytes)]);
}

describe('bbolt database', () => {
  test.each([0, 1, 2, 90, 91, 92, 93, 94, 95, 10_000, 10_900, 11_000, 40_000])(
    '%i items are restored and the tree is valid',
    (count) => {
      const content = { a: numbered(count, 7), empty: [], z: numbered(3, 10_000) };
      const bytes = write(content);
      expect(bytes.length % 4096).toBe(0);
      expect(checkDatabase(Database.open(sourceOf(bytes)))).toEqual([]);
      expect(read(bytes)).toEqual(content);
    },
  );

  test('any keys and values of any size', async () => {
    const items = fc
      .uniqueArray(fc.tuple(fc.string({ minLength: 1, maxLength: 3000 }), fc.string({ maxLength: 9000 })), {
        selector: ([key]) => key,
        maxLength: 40,
      })
      .map((pairs) => pairs.sort((a, b) => Buffer.compare(Buffer.from(a[0]), Buffer.from(b[0]))));
    await fc.assert(
      fc.property(fc.dictionary(fc.constantFrom('b', 'key', 'meta'), items, { noNullPrototype: true }), (content) => {
        const bytes = write(content);
        expect(checkDatabase(Database.open(sourceOf(bytes)))).toEqual([]);
        expect(read(bytes)).toEqual(content);
      }),
      { numRuns: 60 },
    );
  });

  test('a flipped bit is either detected or leaves the structure valid', async () => {
    const content = { a: numbered(2000, 3), b: numbered(5, 5000) };
    const bytes = write(content);
    await fc.assert(
      fc.property(fc.nat(bytes.length * 8 - 1), (bit) => {
        const hit = Buffer.from(bytes);
        hit[bit >> 3] = (hit[bit >> 3] as number) ^ (1 << (bit & 7));
        try {
          read(hit);
        } catch (cause) {
          expect(cause).toMatchObject({ name: 'BboltError' });
        }
      }),
      { numRuns: sweepSize({ quick: 100, full: 400 }) },
    );
  });

  test('one damaged meta page is tolerated, two are not', () => {
    const bytes = write({ a: numbered(10, 3) });
    bytes.writeUInt8(1, 16);
    expect(Object.keys(read(bytes))).toEqual(['a']);
    bytes.writeUInt8(1, 4096 + 70);
    expect(() => read(bytes)).toThrow('not a bbolt database');
  });

  test('reports damage', () => {
    const bytes = write({ a: numbered(2000, 3) });
    expect(() => read(bytes.subarray(0, bytes.length - 4096))).toThrow('the file is truncated');
    const swapped = Buffer.from(bytes);
    bytes.copy(swapped, 4 * 4096, 5 * 4096, 6 * 4096);
    expect(() => read(swapped)).toThrow('page 4 has the id 5');
    expect(checkDatabase(Database.open(sourceOf(swapped)))[0]).toBe('page 4 has the id 5');
    const looping = Buffer.from(bytes);
    const root = looping.readUInt32LE(16 + 16);
    const element = root * 4096 + 16;
    const bucketAt = element + looping.readUInt32LE(element + 4) + looping.readUInt32LE(element + 8);
    const branch = looping.readUInt32LE(bucketAt);
    looping.writeBigUInt64LE(BigInt(branch), branch * 4096 + 16 + 8);
    expect(() => read(looping)).toThrow('a cycle');
  });

  test('yields while it computes the layout, and writes in bounded chunks', () => {
    const items = numbered(30_000, 100);
    const chunks = [...writeDatabase([{ name: 'a', items: () => items.map(treeItem) }])];
    expect(chunks.filter((chunk) => chunk.length === 0).length).toBeGreaterThanOrEqual(6);
    expect(Math.max(...chunks.map((chunk) => chunk.length))).toBeLessThanOrEqual(64 * 4096);
  });

  test('reuses the memory of chunks on request', () => {
    // One item needs more than a chunk.
    const items = [...numbered(20_000, 100), ['z', 'v'.repeat(400_000)] as const, ['zz', 'end'] as const];
    const buckets = [{ name: 'a', items: () => items.map(treeItem) }];
    const memory = new Set<ArrayBufferLike>();
    const copies: Buffer[] = [];
    for (const chunk of writeDatabase(buckets, true)) {
      if (chunk.length > 0) memory.add(chunk.buffer);
      copies.push(Buffer.from(chunk));
    }
    expect(Buffer.concat(copies).equals(Buffer.concat([...writeDatabase(buckets)]))).toBe(true);
    expect(memory.size).toBeLessThanOrEqual(5);
  });
});
