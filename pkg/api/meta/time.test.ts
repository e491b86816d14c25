import * as fc from 'fast-check';
import { parseWireTime } from '../codec/time.ts';
import { readTime } from '../decode/scalars.ts';
import { formatTime, isCanonicalTime, parseTime } from './time.ts';

const attempt = <T>(read: () => T): T | 'invalid' => {
  try {
    return read();
  } catch {
    return 'invalid';
  }
};

test('a time in the canonical form is read like the same time with a zone', async () => {
  const digits = (max: number, length = 2): fc.Arbitrary<string> =>
    fc.nat(max).map((value) => String(value).padStart(length, '0'));
  const parts = fc.tuple(
    digits(9999, 4),
    digits(13),
    digits(32),
    digits(24),
    digits(60),
    digits(60),
    digits(999_999, 6),
  );
  await fc.assert(
    fc.property(parts, fc.boolean(), ([year, month, day, hour, minute, second, fraction], micro) => {
      const local = `${year}-${month}-${day}T${hour}:${minute}:${second}${micro ? `.${fraction}` : ''}`;
      const [canonical, zoned] = [`${local}Z`, `${local}+00:00`];
      expect(attempt(() => readTime(canonical, micro))).toBe(attempt(() => readTime(zoned, micro)));
      expect(attempt(() => parseWireTime(canonical))).toEqual(attempt(() => parseWireTime(zoned)));
      expect(parseTime(canonical)).toBe(parseTime(zoned));
    }),
    { numRuns: 500 },
  );
});

test.each([
  ['2028-02-29T23:59:59Z', false, true],
  ['2027-02-29T00:00:00Z', false, false],
  ['2027-04-31T00:00:00Z', false, false],
  ['2027-01-01T00:00:00Z', true, false],
  ['2027-01-01T00:00:00.000001Z', true, true],
  ['2027-01-01T00:00:00.000001Z', false, false],
])('%s, with microseconds: %s, is canonical: %s', (text, micro, expected) => {
  expect(isCanonicalTime(text, micro)).toBe(expected);
});

test('times are formatted correctly while others push them out of the cache', () => {
  for (let index = 0; index < 300; index++) {
    const ms = 1_800_000_000_500 + (index % 100) * 1000;
    expect(formatTime(ms)).toBe(new Date(ms - 500).toISOString().replace('.000', ''));
  }
});

test.each([undefined, null, ''])('%p is no time', (text) => {
  expect(parseTime(text)).toBeUndefined();
});
