import { OptionError } from './option-error.ts';

/** Why a text is no duration, by Go's distinctions. */
export type DurationSyntaxError =
  | { readonly kind: 'invalid duration' | 'missing unit in duration' }
  | { readonly kind: 'unknown unit'; readonly unit: string };

const invalid: DurationSyntaxError = { kind: 'invalid duration' };
const second = 1_000_000_000n;
const units: ReadonlyMap<string, bigint> = new Map([
  ['ns', 1n],
  ['us', 1000n],
  // Two signs for micro: U+00B5 and the Greek letter U+03BC.
  ['\u00b5s', 1000n],
  ['\u03bcs', 1000n],
  ['ms', 1_000_000n],
  ['s', second],
  ['m', 60n * second],
  ['h', 3600n * second],
]);
/** The longest one, some 292 years; one nanosecond more is possible before now. */
const nanosMax = 2n ** 63n - 1n;
/** Digits behind the point that count: further ones are below the precision of a float. */
const fractionDigitsMax = 18;

/**
 * Reads `1h30m`, `-1.5s`, `250ms` or `0` as Go's time.ParseDuration does, to nanoseconds. Fractions are multiplied as
 * floats there, and so here.
 */
export function readDuration(text: string): bigint | DurationSyntaxError {
  const isNegative = text.startsWith('-');
  const body = isNegative || text.startsWith('+') ? text.slice(1) : text;
  if (body === '0') return 0n;
  if (body === '') return invalid;
  let total = 0n;
  const part = /(\d*)(?:\.(\d*))?([^\d.]*)/y;
  while (part.lastIndex < body.length) {
    const [, whole = '', fraction = '', unit = ''] = part.exec(body) ?? [];
    if (whole === '' && fraction === '') return invalid;
    // Zeros in front do not count; more digits than these are too many in any unit.
    if (whole.replace(/^0+/, '').length > 19) return invalid;
    if (unit === '') return { kind: 'missing unit in duration' };
    const nanos = units.get(unit);
    if (nanos === undefined) return { kind: 'unknown unit', unit };
    const digits = fraction.slice(0, fractionDigitsMax);
    total += BigInt(whole) * nanos + BigInt(Math.trunc(Number(digits) * (Number(nanos) / 10 ** digits.length)));
    if (total > nanosMax + 1n) return invalid;
  }
  if (isNegative) return -total;
  return total > nanosMax ? invalid : total;
}

/** The same in milliseconds; undefined for a text that is none. */
export function durationMs(text: string): number | undefined {
  const nanos = readDuration(text);
  return typeof nanos === 'bigint' ? Number(nanos) / 1e6 : undefined;
}

/** The same. Throws OptionError. */
export function parseDurationMs(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new OptionError(`invalid duration "${text}"`);
  return ms;
}
