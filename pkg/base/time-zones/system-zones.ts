import { readFileSync } from 'node:fs';
import path from 'node:path';
import { useZoneFiles } from './zone-offsets.ts';

/** Where Linux and macOS have their time zone database, relative to the root. */
export const zoneDirectory = 'usr/share/zoneinfo';

/** A zone's file has a few kilobytes, and is read once. */
export function useSystemZones(root = '/'): void {
  useZoneFiles((name) => readFileSync(path.join(root, zoneDirectory, name)));
}
