/**
 * The offsets of IANA time zones. As in Go, the system's database comes before the built-in one.
 */
import { BoundedCache } from '../collections/bounded-cache.ts';
import { attempt } from '../errors.ts';
import { readTzif, type ListedOffsets } from './tzif.ts';

/** Returns the offset in seconds east of UTC at a Unix time. */
export type ZoneOffsets = (unixSeconds: number) => number;

/** Returns the file of a zone in the system's database, and throws if there is none. */
type ZoneFileReader = (name: string) => Uint8Array;

const cachedZonesMax = 100;

let readZoneFile: ZoneFileReader | undefined;
let knownZones = new BoundedCache<string, ZoneOffsets>(cachedZonesMax);

/** Without a reader, as in a browser, there is only the built-in database. */
export function useZoneFiles(reader: ZoneFileReader | undefined): void {
  readZoneFile = reader;
  knownZones = new BoundedCache(cachedZonesMax);
}

function listedOffsets(name: string): ListedOffsets | undefined {
  return attempt(() => readZoneFile && readTzif(readZoneFile(name)));
}

function builtInOffset(format: Intl.DateTimeFormat, unixSeconds: number): number {
  const name = format.formatToParts(unixSeconds * 1000).find(({ type }) => type === 'timeZoneName')?.value ?? '';
  const [, sign, hours = '0', minutes = '0', seconds = '0'] = /^GMT([+-])(\d+):(\d+)(?::(\d+))?$/.exec(name) ?? [];
  const size = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
  return sign === '-' ? -size : size;
}

function loadZone(name: string): ZoneOffsets | undefined {
  const format = attempt(() => new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' }));
  // Debian has no files for former names such as Canada/Pacific.
  const listed = listedOffsets(name) ?? (format && listedOffsets(format.resolvedOptions().timeZone));
  // Only the file knows a new zone. Debian's files list its changes until 2037.
  if (format === undefined) return listed && ((unixSeconds) => listed(unixSeconds) ?? 0);
  return (unixSeconds) => listed?.(unixSeconds) ?? builtInOffset(format, unixSeconds);
}

/** Returns undefined for an unknown zone. Go reads zones from files, so each part of a name starts with a capital. */
export function zoneOffsets(name: string): ZoneOffsets | undefined {
  if (name.split('/').some((part) => !/^[A-Z]/.test(part))) return undefined;
  const offsets = knownZones.get(name) ?? loadZone(name);
  if (offsets !== undefined) knownZones.set(name, offsets);
  return offsets;
}
