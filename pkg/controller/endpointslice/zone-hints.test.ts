import { SeededRandom } from '../../base/random.ts';
import type { Node, Service } from '../../generated/types/core-v1.ts';
import type { Endpoint } from '../../generated/types/discovery-v1.ts';
import { capacityChanged, zoneShares, type HintsDisabled, type ZoneShares } from './zone-capacity.ts';
import { wantsZoneHints, withZoneHints, type PlacedEndpoints } from './zone-hints.ts';

const endpoint = (name: string, zone: string, ready = true): Endpoint =>
  ({ addresses: [name], conditions: { ready }, ...(zone === '' ? {} : { zone }) }) as Endpoint;
/** "a a b" is a slice with one endpoint in each listed zone. "-" has no zone, and "a!" is not ready. */
const slice = (zones: string, id = ''): PlacedEndpoints => ({
  existing: undefined,
  endpoints: zones
    .split(' ')
    .map((zone, index) => endpoint(`${id}${index}`, zone.replace(/[-!]/, ''), !/!/.test(zone))),
});
const shown = (slices: readonly PlacedEndpoints[] | HintsDisabled): string =>
  'refusal' in slices
    ? slices.refusal
    : slices
        .map(({ endpoints }) => endpoints.map(({ hints }) => hints?.forZones?.[0]?.name ?? '-').join(' '))
        .join(' | ');
const shares = (values: Readonly<Record<string, number>>): ZoneShares => new Map(Object.entries(values));
const halves = shares({ a: 0.5, b: 0.5 });
/** The input of the next sync: the hints are in the slices, and the endpoints are recomputed from pods. */
const next = (before: readonly PlacedEndpoints[] | HintsDisabled): readonly PlacedEndpoints[] =>
  'refusal' in before
    ? []
    : before.map(({ endpoints }) => ({
        existing: { endpoints },
        endpoints: endpoints.map(({ hints: _, ...rest }) => rest),
      }));

test.each([
  ['each zone has enough', 'a b a b', halves, 'a b a b'],
  ['a zone gives what another one lacks', 'a a a b', halves, 'a a b b'],
  ['a zone without endpoints gets some', 'a a a a', halves, 'a a b b'],
  ['in proportion to the CPU', 'a a a b b b', shares({ a: 1 / 3, b: 2 / 3 }), 'a a b b b b'],
  ['an overload of less than a fifth is left', 'a a a a a a b b b b b', halves, 'a a a a a a b b b b b'],
  [
    'a small zone gets its one endpoint',
    'b b b b b c c c c c',
    shares({ a: 0.05, b: 0.475, c: 0.475 }),
    'b b b b a c c c c c',
  ],
  ['a zone without ready nodes needs none', 'a b c c', halves, 'a b b a'],
  ['endpoints that are not ready get none', 'a a! b', halves, 'a - b'],
  ['too few endpoints', 'a', halves, 'Insufficient number of endpoints (1 endpoints, 2 zones)'],
  [
    'no fair distribution',
    'a a b',
    halves,
    'Unable to allocate minimum required endpoints to each zone without exceeding overload threshold (3 endpoints, 2 zones)',
  ],
  [
    'an endpoint without a zone',
    'a b -',
    shares({ a: 0.34, b: 0.66 }),
    'One or more endpoints do not have a zone specified',
  ],
])('%s', (_, zones, capacity, expected) => {
  expect(shown(withZoneHints([slice(zones)], capacity))).toBe(expected);
});

test('slices that do not change keep their hints while every zone has enough endpoints', () => {
  const first = withZoneHints([slice('a a a a', 'x'), slice('b b', 'y')], halves);
  expect(shown(first)).toBe('a a a b | b b');
  const [x, y] = next(first) as [PlacedEndpoints, PlacedEndpoints];
  const more = { ...y, endpoints: [...y.endpoints, endpoint('new', 'a'), endpoint('newer', 'b')] };
  const second = withZoneHints([x, more], halves);
  expect(shown(second)).toBe('a a a b | b b a b');
  expect(shown(withZoneHints(next(second), halves))).toBe('a a a b | b b a b');
  expect(shown(withZoneHints([x, y], shares({ a: 0.25, b: 0.75 })))).toBe('a a b b | b b');
});

test('replaces hints left over from trafficDistribution', () => {
  const { endpoints } = slice('a b');
  const hints = { forZones: [{ name: 'a' }], forNodes: [{ name: 'n' }] };
  const existing = { endpoints: endpoints.map((row) => ({ ...row, hints })) };
  const hinted = withZoneHints([{ existing, endpoints }], halves);
  expect('refusal' in hinted ? hinted : hinted[0]?.endpoints.map((row) => row.hints)).toEqual([
    { forZones: [{ name: 'a' }] },
    { forZones: [{ name: 'b' }] },
  ]);
});

test('for any zone layout, no endpoint is overloaded by more than 20%, and the next sync changes nothing', () => {
  const random = new SeededRandom(5);
  const upTo = (max: number): number => 1 + Math.floor(random.next() * max);
  let hintedTimes = 0;
  for (let round = 0; round < 2000; round++) {
    const cpus = Array.from({ length: 1 + upTo(4) }, () => upTo(16));
    const total = cpus.reduce((sum, cpu) => sum + cpu, 0);
    const capacity = new Map(cpus.map((cpu, index) => [`z${index}`, cpu / total]));
    const slices = Array.from({ length: upTo(4) }, (_, id) =>
      slice(Array.from({ length: upTo(12) }, () => `z${upTo(6) - 1}`).join(' '), `${id}-`),
    );
    const hinted = withZoneHints(slices, capacity);
    if ('refusal' in hinted) continue;
    hintedTimes++;
    const names = shown(hinted).split(/[ |]+/);
    for (const [zone, share] of capacity) {
      const count = names.filter((name) => name === zone).length;
      expect((share * names.length) / count).toBeLessThanOrEqual(1.2 + 1e-9);
    }
    expect(withZoneHints(next(hinted).toReversed(), capacity)).toEqual(
      next(hinted)
        .map((row, index) => ({ ...row, endpoints: hinted[index]?.endpoints }))
        .toReversed(),
    );
  }
  expect(hintedTimes).toBeGreaterThan(500);
});

test('the deprecated annotation takes precedence if both are set', () => {
  const wants = (annotations?: object): boolean => wantsZoneHints({ metadata: { annotations } } as unknown as Service);
  const [mode, hints] = ['service.kubernetes.io/topology-mode', 'service.kubernetes.io/topology-aware-hints'];
  expect([wants(), wants({ [mode]: 'Auto' }), wants({ [hints]: 'auto' }), wants({ [mode]: 'AUTO' })]).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect(wants({ [mode]: 'Auto', [hints]: 'Disabled' })).toBe(false);
});

describe('zone CPU shares', () => {
  const node = (zone: string, cpu: string, ready = 'True', labels: object = {}): Node =>
    ({
      metadata: { labels: { ...(zone === '' ? {} : { 'topology.kubernetes.io/zone': zone }), ...labels } },
      status: { allocatable: { cpu, memory: '1Gi' }, conditions: [{ type: 'Ready', status: ready }] },
    }) as unknown as Node;
  const controlPlane = { 'node-role.kubernetes.io/control-plane': '' };

  test('counts ready worker nodes', () => {
    const nodes = [node('a', '1'), node('a', '500m'), node('b', '4500m'), node('', '8', 'False')];
    expect(zoneShares([...nodes, node('c', '8', 'True', controlPlane)])).toEqual(shares({ a: 0.25, b: 0.75 }));
  });

  test('is unknown if a node has no zone or no CPU, or there is only one zone', () => {
    const insufficient = {
      refusal: 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes',
    };
    expect(zoneShares([node('a', '1'), node('b', '1'), node('', '1')])).toEqual(insufficient);
    expect(zoneShares([node('a', '1'), node('b', '1'), node('a', '0')])).toEqual(insufficient);
    expect(zoneShares([])).toEqual(insufficient);
    expect(zoneShares([node('a', '1'), node('b', '1', 'Unknown')])).toEqual(insufficient);
  });

  test('does not change with heartbeats', () => {
    const before = node('a', '1');
    const beat = { type: 'Ready', status: 'True', lastHeartbeatTime: '2030-01-01T00:00:00Z' };
    expect(capacityChanged({ ...before, status: { ...before.status, conditions: [beat] } } as Node, before)).toBe(
      false,
    );
    const others = [node('b', '1'), node('a', '2'), node('a', '1', 'False'), node('a', '1', 'True', controlPlane)];
    expect(others.map((other) => capacityChanged(other, before))).toEqual([true, true, true, true]);
  });
});
