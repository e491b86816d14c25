import * as fc from 'fast-check';
import { ByteCollector } from './byte-collector.ts';

test('joins views of a large buffer, neither holding nor changing it', async () => {
  const bytes = Buffer.from(Array.from({ length: 65_536 }, (_, index) => index % 251));
  const network = Buffer.from(bytes);
  const collector = new ByteCollector();
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(60_000), fc.oneof(fc.nat(2), fc.nat(60_000)))), (spans) => {
      const views = spans.map(([start, length]) => network.subarray(start, start + length));
      for (const view of views) collector.push(view);
      const joined = collector.take();
      expect(joined.equals(Buffer.concat(views))).toBe(true);
      expect(joined.buffer.byteLength).toBeLessThanOrEqual(2 * joined.length + 512);
    }),
  );
  expect(network.equals(bytes)).toBe(true);
});
