import { parseDurationMs, readDuration } from './duration.ts';
import { OptionError } from './option-error.ts';

test.each([
  ['0', 0n],
  ['-0', 0n],
  ['250ms', 250_000_000n],
  ['1h30m', 5_400_000_000_000n],
  ['+1.5s', 1_500_000_000n],
  ['-2ms', -2_000_000n],
  ['1.s', 1_000_000_000n],
  ['.5s', 500_000_000n],
  ['7us', 7000n],
  ['7\u00b5s7\u03bcs', 14_000n],
  ['1.00000000000000000000000000000000000001h', 3_600_000_000_000n],
  ['0000000000000000000000000000001s', 1_000_000_000n],
  ['9223372036854775807ns', 2n ** 63n - 1n],
  ['-9223372036854775808ns', -(2n ** 63n)],
])('%s is %s ns', (text, nanos) => {
  expect(readDuration(text)).toBe(nanos);
});

test.each([
  ['', 'invalid duration'],
  ['-', 'invalid duration'],
  ['.s', 'invalid duration'],
  ['soon', 'invalid duration'],
  ['1m 30s', 'unknown unit'],
  ['3d', 'unknown unit'],
  ['3', 'missing unit in duration'],
  ['1h2', 'missing unit in duration'],
  ['9223372036854775808ns', 'invalid duration'],
  ['300000000h', 'invalid duration'],
  [`${'9'.repeat(10_000)}ns`, 'invalid duration'],
])('"%.20s" is rejected: %s', (text, kind) => {
  expect(readDuration(text)).toMatchObject({ kind });
  expect(() => parseDurationMs(text)).toThrow(OptionError);
});

test('milliseconds keep their fraction', () => {
  expect(parseDurationMs('1.1s')).toBe(1100);
  expect(parseDurationMs('-1us')).toBe(-0.001);
});
