import { readDuration } from '../../base/duration.ts';
import { canonicalSeconds, digitsAt, formatTime, isCanonicalTime } from '../meta/time.ts';
import { quoteAsGo } from '../text.ts';
import { CodecError } from './codec-error.ts';

export interface WireTime {
  readonly seconds: number;
  readonly nanos: number;
}

const pattern = /^(\d{4})-(\d\d)-(\d\d)[Tt](\d\d):(\d\d):(\d\d)(?:\.(\d{1,9})\d*)?(?:[Zz]|([+-])(\d\d):(\d\d))$/;

/** Parses RFC 3339 to seconds since the epoch and nanoseconds. Throws CodecError `invalid-value`. */
export function parseWireTime(text: string): WireTime {
  const isMicro = text.length > 20;
  if (isCanonicalTime(text, isMicro))
    return { seconds: canonicalSeconds(text), nanos: isMicro ? digitsAt(text, 20, 26) * 1000 : 0 };
  const match = pattern.exec(text);
  if (!match) throw new CodecError('invalid-value', `cannot parse ${JSON.stringify(text)} as RFC 3339`);
  const part = (i: number): number => Number(match[i]);
  const [month, day, hour, minute, second] = [part(2), part(3), part(4), part(5), part(6)];
  // Date.UTC would read a year below 100 as 19xx.
  const day0 = new Date(0);
  day0.setUTCFullYear(part(1), month - 1, day);
  if (month < 1 || day0.getUTCMonth() !== month - 1 || hour > 23 || minute > 59 || second > 59) {
    throw new CodecError('invalid-value', `${JSON.stringify(text)} is not a time`);
  }
  const offset = match[8] === undefined ? 0 : (part(9) * 3600 + part(10) * 60) * (match[8] === '-' ? -1 : 1);
  return {
    seconds: day0.getTime() / 1000 + hour * 3600 + minute * 60 + second - offset,
    nanos: match[7] === undefined ? 0 : Number(match[7].padEnd(9, '0')),
  };
}

const firstSecond = Date.parse('0000-01-01T00:00:00Z') / 1000;
const lastSecond = Date.parse('9999-12-31T23:59:59Z') / 1000;

/**
 * Formats 2026-01-02T03:04:05Z, for MicroTime with six decimals. Throws CodecError `malformed` for a year above 9999.
 */
export function formatWireTime(time: WireTime, micro: boolean): string {
  if (!(time.seconds >= firstSecond && time.seconds <= lastSecond))
    throw new CodecError('malformed', `time ${time.seconds} is out of range`);
  const whole = formatTime(time.seconds * 1000);
  return micro ? `${whole.slice(0, -1)}.${String(Math.floor(time.nanos / 1000)).padStart(6, '0')}Z` : whole;
}

/** Returns Go's error message for a string that is not a duration; undefined when it is one. */
export function durationProblem(text: string): string | undefined {
  const read = readDuration(text);
  if (typeof read === 'bigint') return undefined;
  const what = read.kind === 'unknown unit' ? `unknown unit ${quoteAsGo(read.unit)} in duration` : read.kind;
  return `time: ${what} ${quoteAsGo(text)}`;
}

/** Parses `1h30m`, `1.5s`, `-2ms` or `0` to nanoseconds. Throws CodecError `invalid-value`. */
export function parseGoDuration(text: string): number {
  const read = readDuration(text);
  if (typeof read !== 'bigint') throw new CodecError('invalid-value', `invalid duration ${JSON.stringify(text)}`);
  return Number(read);
}
