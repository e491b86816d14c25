import * as fc from 'fast-check';
import { withinWork } from '../base/work.ts';
import { unifiedDiff } from './line-diff.ts';
import { quickMatches } from './quick-line-matches.ts';

const settings = (count: number, value: string): string =>
  Array.from({ length: count }, (_, index) => `key${index}:\n  value: ${value}`).join('\n');

test('a diff with many scattered changes fits the step budget, and shows only the changed lines', () => {
  const meter = { steps: 0 };
  const diff = withinWork(() => unifiedDiff(settings(20_000, 'old'), `first\n${settings(20_000, 'new')}`), meter);
  expect(meter.steps).toBeGreaterThan(80_000);
  expect(diff.match(/^ key/gm)).toHaveLength(20_000);
  expect(diff.match(/^-/gm)).toHaveLength(20_000);
  expect(diff.match(/^\+/gm)).toHaveLength(20_001);
});

test('quick matches are equal lines, in the order of both texts', async () => {
  const text = fc.array(fc.constantFrom(...'aaabbcdefghijkl'), { maxLength: 30 });
  await fc.assert(
    fc.property(text, text, (a, b) => {
      let end = { a: 0, b: 0 };
      for (const match of quickMatches(a, b, [0, a.length, 0, b.length])) {
        expect(match.a).toBeGreaterThanOrEqual(end.a);
        expect(match.b).toBeGreaterThanOrEqual(end.b);
        end = { a: match.a + match.size, b: match.b + match.size };
        expect(a.slice(match.a, end.a)).toEqual(b.slice(match.b, end.b));
      }
    }),
    { numRuns: 500 },
  );
});
