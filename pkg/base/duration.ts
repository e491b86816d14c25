import { OptionError } from './option-error.ts';

/** The reason that a string is not a duration, with the same cases as Go. */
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
/** The longest duration, about 292 years. A negative duration can be one nanosecond longer. */
const nanosMax = 2n ** 63n - 1n;
/** Significant digits after the decimal point. Further digits are below float precision. */
const fractionDigitsMax = 18;

/**
 * Parses `1h30m`, `-1.5s`, `250ms` or `0` into nanoseconds, like Go's time.ParseDuration. As in Go, fractions are
 * multiplied as floats.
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
    // Ignore leading zeros. More than 19 digits overflow in any unit.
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

const unitWords: readonly (readonly [RegExp, bigint])[] = [
  [/^(ns$|nano)/, 1n],
  [/^([u\u00b5]s$|micro)/, 1000n],
  [/^(ms$|milli)/, 1_000_000n],
  [/^(s$|sec)/, second],
  [/^(m$|min)/, 60n * second],
  [/^(hr?$|hour)/, 3600n * second],
  [/^(d$|day)/, 86_400n * second],
  [/^(wk?$|week)/, 604_800n * second],
];

/**
 * Parses a string of the OpenAPI format `duration` into nanoseconds: a Go duration, or numbers with units as in `2d` and
 * `1 week 3 days`. Like upstream, it skips all other text.
 */
export function readSchemaDuration(text: string): bigint | undefined {
  const plain = readDuration(text);
  if (typeof plain === 'bigint') return plain;
  let total: bigint | undefined;
  for (const [, digits = '', word = ''] of text.matchAll(/(\d+)[ \t\n\f\r]*([A-Za-z\u00b5]*)/g)) {
    if (digits.length > 18) return undefined;
    const nanos = unitWords.find(([pattern]) => pattern.test(word.toLowerCase()))?.[1];
    if (nanos !== undefined) total = BigInt.asIntN(64, (total ?? 0n) + BigInt(digits) * nanos);
  }
  return total;
}

/** Parses a Go duration into milliseconds. Returns undefined if it is invalid. */
export function durationMs(text: string): number | undefined {
  const nanos = readDuration(text);
  return typeof nanos === 'bigint' ? Number(nanos) / 1e6 : undefined;
}

/** Parses a Go duration into milliseconds. Throws OptionError if it is invalid. */
export function parseDurationMs(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new OptionError(`invalid duration "${text}"`);
  return ms;
}

/** Formats nanoseconds as Go does: 0s, 1.5ms, 1h0m30s. */
export function formatGoDuration(nanos: number): string {
  if (nanos === 0) return '0s';
  const sign = nanos < 0 ? '-' : '';
  const value = Math.abs(nanos);
  if (value < 1e3) return `${sign}${value}ns`;
  if (value < 1e6) return `${sign}${trimFraction(value / 1e3)}µs`;
  if (value < 1e9) return `${sign}${trimFraction(value / 1e6)}ms`;
  const hours = Math.floor(value / 3600e9);
  const minutes = Math.floor((value % 3600e9) / 60e9);
  const seconds = `${trimFraction((value % 60e9) / 1e9)}s`;
  if (hours > 0) return `${sign}${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${sign}${minutes}m${seconds}` : sign + seconds;
}

function trimFraction(value: number): string {
  return value.toFixed(9).replace(/\.?0+$/, '');
}

export const formatGoDurationMs = (ms: number): string => formatGoDuration(Math.round(ms * 1e6));
