import type { JsonObject } from '../../base/json.ts';
import { frozenCopy } from './frozen-copy.ts';
import { heapBytes, unsharedHeapBytes } from './heap-bytes.ts';

const large = { text: 'x'.repeat(10_000) };

test('shares the fields of the stored object, and copies the others in their order', async () => {
  const current = await frozenCopy({ metadata: { name: 'a', annotations: large }, spec: large, status: { n: 1 } });
  const metadata = current['metadata'] as JsonObject;
  const status = { n: 2, absent: undefined };
  const next = await frozenCopy({ ...current, metadata: { uid: 'u', ...metadata }, status }, current);
  status.n = 3;
  expect(JSON.stringify(next)).toBe(
    JSON.stringify({ metadata: { uid: 'u', name: 'a', annotations: large }, spec: large, status: { n: 2 } }),
  );
  expect(next['spec']).toBe(current['spec']);
  expect((next['metadata'] as JsonObject)['annotations']).toBe(metadata['annotations']);
  expect([next, next['metadata'], next['status']].map(Object.isFrozen)).toEqual([true, true, true]);
  expect(unsharedHeapBytes(current, next)).toBeLessThan(1000);
});

test('fields that are equal but not shared count in full', async () => {
  const object = { metadata: { annotations: large }, spec: large };
  const current = await frozenCopy(object);
  expect(unsharedHeapBytes(current, await frozenCopy(object, current))).toBe(heapBytes(current));
});
