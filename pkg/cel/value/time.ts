import { readDuration } from '../../base/duration.ts';
import { zoneOffsets } from '../../base/time-zones/zone-offsets.ts';
import { formatDoublePositional } from './text.ts';

const nanosPerSecond = 1_000_000_000n;

/** The range of timestamps: 0001-01-01T00:00:00Z to 9999-12-31T23:59:59.999999999Z. */
export const timestampMin = -62_135_596_800n * nanosPerSecond;
export const timestampMax = 253_402_300_800n * nanosPerSecond - 1n;

export function isTimestamp(nanos: bigint): boolean {
  return nanos >= timestampMin && nanos <= timestampMax;
}

const rfc3339 = /^(\d{4})-(\d{2})-(\d{2})T(\d\d?):(\d{2}):(\d{2})(?:[.,](\d{1,18}))?(?:(Z)|([+-])(\d{2}):(\d{2}))$/;

/** Parses RFC 3339, as leniently as Go does, to nanoseconds since 1970; undefined when the string is invalid. */
export function parseTimestamp(text: string): bigint | undefined {
  if (text.length > 64) return undefined;
  const match = rfc3339.exec(text);
  if (match === null) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map(Number) as [
    number,
    number,
    number,
    number,
    number,
    number,
  ];
  const days = daysSinceEpoch(year, month, day);
  if (days === undefined || hour > 23 || minute > 59 || second > 59) return undefined;
  const offset = (Number(match[10] ?? 0) * 60 + Number(match[11] ?? 0)) * 60 * (match[9] === '-' ? -1 : 1);
  if (Number(match[10] ?? 0) > 24 || Number(match[11] ?? 0) > 60) return undefined;
  const seconds = BigInt(days) * 86_400n + BigInt(hour * 3600 + minute * 60 + second - offset);
  const fraction = BigInt((match[7] ?? '').slice(0, 9).padEnd(9, '0'));
  const nanos = seconds * nanosPerSecond + fraction;
  return isTimestamp(nanos) ? nanos : undefined;
}

/** Parses a date such as `2011-08-18` as midnight UTC. */
export function parseDate(text: string): bigint | undefined {
  return /^\d{4}-\d{2}-\d{2}$/.test(text) ? parseTimestamp(`${text}T00:00:00Z`) : undefined;
}

function daysSinceEpoch(year: number, month: number, day: number): number | undefined {
  if (year < 1 || month < 1 || month > 12 || day < 1) return undefined;
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  return date.getUTCDate() === day ? Math.round(date.getTime() / 86_400_000) : undefined;
}

/** Returns the offset at the end of a valid timestamp, in minutes. */
export function offsetMinutesOf(text: string): number {
  const [, sign, hours, minutes] = /([+-])(\d{2}):(\d{2})$/.exec(text) ?? [];
  return (Number(hours ?? 0) * 60 + Number(minutes ?? 0)) * (sign === '-' ? -1 : 1);
}

/** Formats RFC 3339, without trailing zeros in the fraction. */
export function formatTimestamp(nanos: bigint, offsetMinutes = 0): string {
  const fraction = floorMod(nanos, nanosPerSecond);
  const seconds = (nanos - fraction) / nanosPerSecond;
  const whole = new Date(Number(seconds) * 1000 + offsetMinutes * 60_000).toISOString().slice(0, 19);
  const digits = String(fraction).padStart(9, '0').replace(/0+$/, '');
  return `${whole.padStart(19, '0')}${digits === '' ? '' : `.${digits}`}${offsetText(offsetMinutes)}`;
}

function offsetText(minutes: number): string {
  if (minutes === 0) return 'Z';
  const two = (value: number): string => String(Math.trunc(value)).padStart(2, '0');
  return `${minutes < 0 ? '-' : '+'}${two(Math.abs(minutes) / 60)}:${two(Math.abs(minutes) % 60)}`;
}

export function floorMod(value: bigint, modulus: bigint): bigint {
  const rest = value % modulus;
  return rest < 0n ? rest + modulus : rest;
}

/** Parses a duration such as `1h2m3.5s` to nanoseconds; undefined when the string is invalid. */
export function parseDuration(text: string): bigint | undefined {
  const read = readDuration(text);
  return typeof read === 'bigint' ? read : undefined;
}

/** Formats a duration in seconds, as its conversion to a string does: `3.5s`. */
export function formatDuration(nanos: bigint): string {
  return `${formatDoublePositional(Number(nanos) / 1e9)}s`;
}

export interface CivilTime {
  readonly year: number;
  /** 0 to 11. */
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly millisecond: number;
  /** 0 to 6, from Sunday. */
  readonly weekday: number;
  /** From 0. */
  readonly dayOfYear: number;
}

/**
 * Returns the local time in a zone: `UTC`, `Area/City`, or an offset such as `-02:00`; undefined for an unknown zone.
 */
export function civilTime(nanos: bigint, zone: string): CivilTime | undefined {
  const fraction = floorMod(nanos, nanosPerSecond);
  const seconds = Number((nanos - fraction) / nanosPerSecond);
  const offset = zoneOffset(seconds, zone);
  if (offset === undefined) return undefined;
  const date = new Date((seconds + offset) * 1000);
  const yearStart = new Date(0);
  yearStart.setUTCFullYear(date.getUTCFullYear(), 0, 1);
  return {
    year: date.getUTCFullYear(),
    month: date.getUTCMonth(),
    day: date.getUTCDate(),
    hour: date.getUTCHours(),
    minute: date.getUTCMinutes(),
    second: date.getUTCSeconds(),
    millisecond: Number(fraction / 1_000_000n),
    weekday: date.getUTCDay(),
    dayOfYear: Math.floor((date.getTime() - yearStart.getTime()) / 86_400_000),
  };
}

/** Returns the offset in seconds east of UTC. */
function zoneOffset(seconds: number, zone: string): number | undefined {
  if (zone === '' || zone === 'UTC') return 0;
  const fixed = /^([+-]?)(\d{1,4}):(\d{1,4})$/.exec(zone);
  if (fixed !== null) return (Number(fixed[2]) * 3600 + Number(fixed[3]) * 60) * (fixed[1] === '-' ? -1 : 1);
  return zoneOffsets(zone)?.(seconds);
}
