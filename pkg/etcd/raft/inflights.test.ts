import * as fc from 'fast-check';
import { Inflights } from './inflights.ts';

describe('inflights', () => {
  test('behaves like a plain list', async () => {
    const step = fc.oneof(
      fc.record({ kind: fc.constant('add' as const), gap: fc.integer({ min: 1, max: 3 }), bytes: fc.nat(9) }),
      fc.record({ kind: fc.constant('free' as const), share: fc.double({ min: 0, max: 1, noNaN: true }) }),
      fc.record({ kind: fc.constant('reset' as const) }),
    );
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 9 }),
        fc.integer({ min: 1, max: 40 }),
        fc.array(step, { maxLength: 60 }),
        (capacity, bytesMax, steps) => {
          const inflights = new Inflights(capacity, bytesMax);
          let model: { readonly last: number; readonly bytes: number }[] = [];
          let last = 0;
          const bytes = (): number => model.reduce((sum, one) => sum + one.bytes, 0);
          for (const one of steps) {
            if (one.kind === 'reset') {
              inflights.reset();
              model = [];
            } else if (one.kind === 'free') {
              const index = Math.round(last * one.share);
              inflights.freeTo(index);
              model = model.filter((append) => append.last > index);
            } else if (!inflights.full) {
              last += one.gap;
              inflights.add(last, one.bytes);
              model.push({ last, bytes: one.bytes });
            }
            expect([inflights.count, inflights.bytes]).toEqual([model.length, bytes()]);
            expect(inflights.full).toBe(model.length >= capacity || (model.length > 0 && bytes() >= bytesMax));
          }
        },
      ),
      { numRuns: 1000 },
    );
  });

  test('a full window rejects appends, and an empty window accepts one large append', () => {
    const inflights = new Inflights(2, 10);
    inflights.add(1, 1000);
    expect(inflights.full).toBe(true);
    expect(() => inflights.add(2, 1)).toThrow('the window is full');
    inflights.freeTo(1);
    inflights.add(2, 1);
    inflights.add(3, 1);
    expect(inflights.full).toBe(true);
  });
});
