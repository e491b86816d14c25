import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../../api/testing/default-features.ts';
import type {
  Device,
  DeviceClass,
  DeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '../../../generated/types/resource-v1.ts';
import type { NodeState } from '../../framework/node-state.ts';
import { allocateDevices } from './allocation.ts';
import { devicesFor, poolsOf } from './pools.ts';
import { deviceUsageOf } from './usage.ts';
import { alternativesOf } from './device-requests.ts';
import { Unschedulable } from '../../framework/framework.ts';

const driver = 'gpu.com';
const node = { name: 'n1' } as NodeState;
const deviceClass = (name: string): DeviceClass =>
  ({
    metadata: { name },
    spec: { config: [{ opaque: { driver, parameters: { of: name } } }] },
  }) as unknown as DeviceClass;

/** Returns one slice of a pool for each device list. A device can be given as just a name. */
const pool = (name: string, ...lists: readonly (readonly (string | Device)[])[]): readonly ResourceSlice[] =>
  lists.map(
    (devices, index) =>
      ({
        metadata: { name: `${name}-${index}` },
        spec: {
          driver,
          nodeName: 'n1',
          pool: { name, generation: 1, resourceSliceCount: lists.length },
          devices: devices.map((device) => (typeof device === 'string' ? { name: device } : device)),
        },
      }) as unknown as ResourceSlice,
  );

const claimOf = (...requests: readonly object[]): ResourceClaim => {
  const named = requests.map((exactly, index) => ({
    name: `r${index}`,
    exactly: { deviceClassName: 'c', ...exactly },
  }));
  return {
    metadata: { name: 'c' },
    spec: { devices: { requests: named as DeviceRequest[] } },
  } as unknown as ResourceClaim;
};

/** A claim that is already allocated these devices. */
const holder = (...results: readonly object[]): ResourceClaim =>
  ({
    status: { allocation: { devices: { results: results.map((each) => ({ driver, ...each })) } } },
  }) as unknown as ResourceClaim;

/** Returns the allocation of each request, such as `r0=p/a`, or nothing. */
function given(
  slices: readonly ResourceSlice[],
  claim: ResourceClaim,
  others: readonly ResourceClaim[] = [],
  features = defaultFeatures,
): string {
  const alternatives = alternativesOf(claim, deviceClass);
  if (alternatives instanceof Unschedulable) return alternatives.reason;
  const found = allocateDevices([claim], alternatives, devicesFor(node, poolsOf(slices)), {
    usage: deviceUsageOf(others),
    shareId: () => 's',
    features,
  });
  if (found.kind === 'none') return 'nothing';
  const results = found.byClaim.get(claim)?.devices?.results ?? [];
  return results.map((each) => `${each.request}=${each.pool}/${each.device}`).join(' ');
}

const all = { allocationMode: 'All' };
const broken: Device = { name: 'b', taints: [{ key: 'broken', effect: 'NoSchedule' }] } as Device;
const shared: Device = { name: 'a', allowMultipleAllocations: true, capacity: { memory: { value: '4Gi' } } };
const counted = (set: string): Device => ({
  name: 'a',
  consumesCounters: [{ counterSet: set, counters: { memory: { value: '1Gi' } } }],
});

test.each<readonly [string, Parameters<typeof given>, string]>([
  ['all devices', [pool('p', ['a', 'b']), claimOf(all)], 'r0=p/a r0=p/b'],
  ['not all but the tainted one', [pool('p', ['a', broken]), claimOf(all)], 'nothing'],
  [
    'the tainted one, if tolerated',
    [pool('p', ['a', broken]), claimOf({ ...all, tolerations: [{ operator: 'Exists' }] })],
    'r0=p/a r0=p/b',
  ],
  ['any but the tainted one', [pool('p', [broken, 'c']), claimOf({})], 'r0=p/c'],
  [
    'not all but the one in use',
    [pool('p', ['a', 'b']), claimOf(all), [holder({ pool: 'p', device: 'a' })]],
    'nothing',
  ],
  ['in the order of the slices’ names', [pool('p', ['b'], ['a']).toReversed(), claimOf({})], 'r0=p/b'],
  ['in the order of the pools’ names', [[...pool('q', ['a']), ...pool('p', ['b'])], claimOf({})], 'r0=p/b'],
  [
    'none of a pool that has a device twice',
    [[...pool('p', ['a'], ['a']), ...pool('q', ['b'])], claimOf({})],
    'r0=q/b',
  ],
  ['not all while such a pool is there', [[...pool('p', ['a'], ['a']), ...pool('q', ['b'])], claimOf(all)], 'nothing'],
  ['none of a pool whose counters are missing', [pool('p', [counted('missing'), 'b']), claimOf({})], 'nothing'],
  [
    'none that others share, though its driver no longer offers that',
    [pool('p', ['a', 'b']), claimOf({}), [holder({ pool: 'p', device: 'a', shareID: 's' })]],
    'r0=p/b',
  ],
  [
    'what is left of a shared one',
    [
      pool('p', [shared]),
      claimOf({ capacity: { requests: { memory: '1Gi' } } }),
      [holder({ pool: 'p', device: 'a', shareID: 's', consumedCapacity: { memory: '3Gi' } })],
    ],
    'r0=p/a',
  ],
])('a claim gets %s', (_, requested, expected) => {
  expect(given(...requested)).toBe(expected);
});

test("a class's configuration appears once for all requests of that class", () => {
  const claim = claimOf({}, { deviceClassName: 'd' }, {});
  const alternatives = alternativesOf(claim, deviceClass);
  if (alternatives instanceof Unschedulable) throw new Error(alternatives.reason);
  const free = devicesFor(node, poolsOf(pool('p', ['a', 'b', 'c'])));
  const found = allocateDevices([claim], alternatives, free, {
    usage: deviceUsageOf([]),
    shareId: () => 's',
    features: defaultFeatures,
  });
  const config = found.kind === 'none' ? [] : found.byClaim.get(claim)?.devices?.config;
  const source = 'FromClass';
  expect(config).toEqual([
    { source, requests: ['r0', 'r2'], opaque: { driver, parameters: { of: 'c' } } },
    { source, requests: ['r1'], opaque: { driver, parameters: { of: 'd' } } },
  ]);
});

test.each([
  ['1.36', 'r0=p/b'],
  ['1.37', 'nothing'],
] as const)('in %s, a request for all devices, one of which is full, gets %s', (version, expected) => {
  const full = holder({ pool: 'p', device: 'a', shareID: 's', consumedCapacity: { memory: '4Gi' } });
  expect(given(pool('p', [shared, 'b']), claimOf(all), [full], featuresOfVersion(version))).toBe(expected);
});

test.each([
  ['1.36', [{}], [['r0']]],
  ['1.37', [{}], [undefined]],
  ['1.37', [{}, { deviceClassName: 'd' }], [['r0'], ['r1']]],
] as const)('in %s, the configuration of the requests %j lists %j', (version, requests, expected) => {
  const claim = claimOf(...requests);
  const alternatives = alternativesOf(claim, deviceClass);
  if (alternatives instanceof Unschedulable) throw new Error(alternatives.reason);
  const options = { usage: deviceUsageOf([]), shareId: () => 's', features: featuresOfVersion(version) };
  const found = allocateDevices([claim], alternatives, devicesFor(node, poolsOf(pool('p', ['a', 'b']))), options);
  const config = found.kind === 'none' ? [] : found.byClaim.get(claim)?.devices?.config;
  expect(config?.map((entry) => entry.requests)).toEqual(expected);
});

test('in 1.37, the error of a selector names the device and advises about missing attributes', () => {
  const claim = claimOf({ selectors: [{ cel: { expression: 'device.attributes["x"].model == "a"' } }] });
  expect(() => given(pool('p', ['a']), claim, [], featuresOfVersion('1.37'))).toThrow(
    `selector #0 on device ${driver}/p/a: CEL runtime error: no such key: model. consider using CEL optional chaining`,
  );
});

describe('a selector that fails on one device', () => {
  const selectors = [{ cel: { expression: `device.attributes["${driver}"].numa == 0` } }];
  const good = { name: 'good', attributes: { numa: { int: 0 } } };

  test('is no error if an earlier device satisfies the request', () => {
    expect(given(pool('p', [good, 'bad']), claimOf({ selectors }))).toBe('r0=p/good');
  });

  test('is no error if that device is in use', () => {
    const others = [holder({ pool: 'p', device: 'bad' })];
    expect(given(pool('p', ['bad', good]), claimOf({ selectors }), others)).toBe('r0=p/good');
  });

  test.each([
    ['the device comes first', ['bad', good], [{ selectors }]],
    ['the request needs more devices than there are', [good, 'bad'], [{ selectors, count: 3 }]],
    ['a later request cannot be satisfied', [good, 'bad'], [{ selectors }, { count: 3 }]],
    ['the request is for all devices', [good, 'bad'], [{ selectors, allocationMode: 'All' }]],
  ])('is an error if %s', (_, devices, requests) => {
    expect(() => given(pool('p', devices), claimOf(...requests))).toThrow('no such key: numa');
  });
});
