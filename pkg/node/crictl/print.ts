import { stringify } from 'yaml';
import { paddedColumns } from '../../base/padded-columns.ts';

const idCharacters = 13;

/** Returns an ID prefix, which every command accepts in place of the full ID. */
export function shortId(id: string): string {
  return id.replace(/^sha256:/, '').slice(0, idCharacters);
}

/** Formats columns with three spaces of padding and a minimum width of ten, as upstream does. */
export function formatTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  return paddedColumns([titles, ...rows]);
}

const units: readonly (readonly [name: string, seconds: number, until: number])[] = [
  ['seconds', 1, 60],
  ['minutes', 60, 3600],
  ['hours', 3600, 48 * 3600],
  ['days', 86_400, 14 * 86_400],
  ['weeks', 7 * 86_400, 60 * 86_400],
  ['months', 30 * 86_400, 2 * 365 * 86_400],
  ['years', 365 * 86_400, Infinity],
];

/** Formats an age such as "5 minutes ago", as Docker and crictl do. */
export function ago(createdNs: number, nowMs: number): string {
  const seconds = Math.floor((nowMs - createdNs / 1e6) / 1000);
  if (seconds < 1) return 'Less than a second ago';
  if (seconds === 1) return '1 second ago';
  if (seconds >= 60 && seconds < 120) return 'About a minute ago';
  if (seconds >= 3600 && seconds < 7200) return 'About an hour ago';
  const [name, size] = units.find(([, , until]) => seconds < until) ?? ['years', 365 * 86_400];
  return `${Math.floor(seconds / size)} ${name} ago`;
}

/** Formats a size with three significant digits and a decimal unit, such as 53.8MB. */
export function size(bytes: number): string {
  const names = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
  const power = bytes < 1000 ? 0 : Math.min(names.length - 1, Math.floor(Math.log10(bytes) / 3));
  return `${Number((bytes / 1000 ** power).toPrecision(3))}${names[power]}`;
}

/** Maps with user-defined keys, which must not be converted like field names. */
const maps = new Set(['labels', 'annotations', 'sysctls', 'unified', 'info']);
const times = new Set(['created_at', 'started_at', 'finished_at']);

/**
 * Converts a runtime message to protobuf JSON, with names such as podSandboxId. With `readable`, timestamps are dates,
 * as in `crictl inspect`. Otherwise they are nanoseconds.
 */
export function protoJson(value: unknown, readable = false): unknown {
  if (Array.isArray(value)) return value.map((item) => protoJson(item, readable));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [
      name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()),
      maps.has(name) ? field : readable && times.has(name) ? date(field as string) : protoJson(field, readable),
    ]),
  );
}

/** 2026-01-02T03:04:05.123456789Z */
function date(ns: string): string {
  const text = ns.padStart(10, '0');
  const seconds = new Date(Number(text.slice(0, -9)) * 1000).toISOString().slice(0, 19);
  return `${seconds}.${text.slice(-9)}Z`;
}

export function formatObject(value: unknown, format: string): string {
  return format === 'yaml' ? stringify(value) : `${JSON.stringify(value, undefined, 2)}\n`;
}
