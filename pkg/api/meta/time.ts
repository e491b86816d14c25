/** Timestamps of API objects, always in UTC: Time has whole seconds, MicroTime six decimals. */

/** Most calls format the current second, and toISOString is slow. */
let latest = { seconds: 0, text: '1970-01-01T00:00:00Z' };

export function formatTime(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds !== latest.seconds) latest = { seconds, text: `${new Date(seconds * 1000).toISOString().slice(0, 19)}Z` };
  return latest.text;
}

export function formatMicroTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 23)}000Z`;
}

const rfc3339 = /^\d{4}-\d\d-\d\dT(?!24)\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:\d\d)$/;

export function daysIn(year: number, month: number): number {
  if (month === 2) return (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0 ? 29 : 28;
  return [4, 6, 9, 11].includes(month) ? 30 : 31;
}

/**
 * Returns milliseconds since the epoch; undefined for an absent time, or one that is not RFC 3339. `Date.parse` alone
 * would accept `January 1, 2099`, February 30, and a time without a zone, which it reads as local time.
 */
export function parseTime(text: string | undefined): number | undefined {
  if (text === undefined || !rfc3339.test(text)) return undefined;
  const day = Number(text.slice(8, 10));
  if (day > 28 && day > daysIn(Number(text.slice(0, 4)), Number(text.slice(5, 7)))) return undefined;
  const ms = Date.parse(text.replace(',', '.'));
  return Number.isNaN(ms) ? undefined : ms;
}

/** Formats an age as kubectl does: 5s, 2m3s, 10m, 5h2m, 3d4h, 20d, 2y15d. */
export function humanDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1000);
  if (seconds < -1) return '<invalid>';
  if (seconds < 0) return '0s';
  if (seconds < 120) return `${String(seconds)}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 10) return seconds % 60 === 0 ? `${String(minutes)}m` : `${String(minutes)}m${String(seconds % 60)}s`;
  if (minutes < 180) return `${String(minutes)}m`;
  const hours = Math.floor(minutes / 60);
  if (hours < 8) return minutes % 60 === 0 ? `${String(hours)}h` : `${String(hours)}h${String(minutes % 60)}m`;
  if (hours < 48) return `${String(hours)}h`;
  const days = Math.floor(hours / 24);
  if (hours < 192) return hours % 24 === 0 ? `${String(days)}d` : `${String(days)}d${String(hours % 24)}h`;
  if (days < 730) return `${String(days)}d`;
  const years = Math.floor(days / 365);
  if (days < 2920) return days % 365 === 0 ? `${String(years)}y` : `${String(years)}y${String(days % 365)}d`;
  return `${String(years)}y`;
}

/** Returns the age of a timestamp at `nowMs`; <unknown> when there is none. */
export function ageOf(timestamp: unknown, nowMs: number): string {
  const then = typeof timestamp === 'string' ? parseTime(timestamp) : undefined;
  return then === undefined ? '<unknown>' : humanDuration(nowMs - then);
}
