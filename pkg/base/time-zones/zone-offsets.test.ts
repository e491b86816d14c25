import { readFileSync } from 'node:fs';
import path from 'node:path';
import { useSystemZones, zoneDirectory } from './system-zones.ts';
import { useZoneFiles, zoneOffsets } from './zone-offsets.ts';

const root = path.join(__dirname, 'testdata');

function offsetHours(zone: string, time: string): number | undefined {
  const offsets = zoneOffsets(zone);
  return offsets && offsets(Date.parse(time) / 1000) / 3600;
}

beforeEach(() => useSystemZones(root));

test.each([
  ['America/Vancouver', '2026-01-01T07:59:59Z', -8],
  ['America/Vancouver', '2026-01-01T08:00:00Z', -3.5],
  ['America/Vancouver', '2100-07-01T00:00:00Z', -3.5],
  ['Canada/Pacific', '2027-01-01T00:00:00Z', -3.5],
  ['America/New_Town', '2027-01-01T00:00:00Z', 1.5],
  ['Europe/Berlin', '2027-01-01T00:00:00Z', 4],
  ['Europe/Berlin', '2027-07-01T00:00:00Z', 5],
])("the system's database decides for %s at %s", (zone, time, hours) => {
  expect(offsetHours(zone, time)).toBe(hours);
});

test.each([
  ['Asia/Tokyo', '2027-01-01T00:00:00Z', 9],
  ['Europe/Berlin', '2040-07-01T00:00:00Z', 2],
])('the built-in database decides for %s at %s, which no file lists', (zone, time, hours) => {
  expect(offsetHours(zone, time)).toBe(hours);
});

test.each(['America', 'America/Nowhere', 'america/vancouver', 'America/../Europe/Berlin', '/Europe/Berlin', ''])(
  '"%s" is no zone',
  (name) => {
    expect(zoneOffsets(name)).toBeUndefined();
  },
);

test('a truncated file is ignored', () => {
  useZoneFiles((name) => readFileSync(path.join(root, zoneDirectory, name)).subarray(0, 1000));
  expect(offsetHours('Europe/Berlin', '2027-01-01T00:00:00Z')).toBe(1);
});
