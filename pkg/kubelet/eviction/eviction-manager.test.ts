import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { advanceSeconds, settled } from '../../client/testing/virtual-time.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Signal } from '../node/thresholds.ts';
import { webPod } from '../testing/web-pod.ts';
import { EvictionManager } from './eviction-manager.ts';

const disk = (bytes: number, inodes = 0) => new Map([['app', { bytes, inodes }]]);

/** Each pod is named after what it uses most. */
const storage = {
  logs: { logs: disk(50), layers: disk(0), volumes: disk(0) },
  layers: { logs: disk(0), layers: disk(50), volumes: disk(0) },
  total: { logs: disk(0), layers: disk(30), volumes: disk(30) },
  inodes: { logs: disk(1, 99), layers: disk(0), volumes: disk(0) },
};

async function starve(signal: Signal, { hasImageDisk = false, isRelieved = false, graceMs = 0, priority = 0 } = {}) {
  const starved = [{ signal, amount: '100', graceMs, reclaim: '0' }];
  const deps = {
    ...new VirtualDependencies(),
    events: { node: jest.fn(), pod: jest.fn() },
    settings: { evictionGraceSecondsMax: 20 },
    pressures: {
      look: async () => ({ starved, supplies: {}, isNews: true }),
      supplies: { hasImageDisk },
      isRelieved: async () => isRelieved,
    },
    meter: { storage: async ({ metadata }: Pod) => storage[metadata.uid as keyof typeof storage] },
    pods: () => Object.keys(storage).map((uid) => webPod({ priority }, { uid })),
    end: jest.fn(() => true),
    hasEnded: jest.fn(() => false),
    reclaimDisk: jest.fn(async () => undefined),
    onPressure: jest.fn(),
  };
  const manager = new EvictionManager(stub(deps));
  runDuringTest(manager);
  await settled();
  return { ...deps, manager };
}

test.each([
  ['nodefs.available', false, 'total', 1],
  ['nodefs.available', true, 'logs', 0],
  ['imagefs.available', true, 'layers', 1],
  ['nodefs.inodesFree', false, 'inodes', 1],
] as const)('%s, with a separate image disk: %s, evicts the pod "%s"', async (signal, hasImageDisk, uid, reclaims) => {
  const { end, reclaimDisk, onPressure } = await starve(signal, { hasImageDisk });
  expect(end.mock.calls).toMatchObject([[uid, { isDisruption: true, graceSecondsMax: 1 }]]);
  expect(reclaimDisk).toHaveBeenCalledTimes(reclaims);
  expect(onPressure).toHaveBeenCalled();
});

test('a soft threshold allows the configured grace period', async () => {
  const { end } = await starve('nodefs.available', { graceMs: 1 });
  expect(end.mock.calls).toMatchObject([['total', { graceSecondsMax: 20 }]]);
});

test.each([
  [{ isRelieved: true }, []],
  [{ priority: 2_000_000_000 }, ['eviction thresholds are met, but no pod can be evicted']],
])('evicts nothing with %j', async (options, warnings) => {
  const { end, logged } = await starve('nodefs.available', options);
  expect(end).not.toHaveBeenCalled();
  expect(logged).toEqual(warnings);
});

test('evicts the next pod when the last has ended, or after 30 seconds', async () => {
  const { clock, manager, hasEnded } = await starve('nodefs.available');
  await advanceSeconds(clock, 35);
  expect(manager.counts.get('nodefs.available')).toBe(2);
  hasEnded.mockReturnValueOnce(true);
  await advanceSeconds(clock, 1);
  expect(manager.counts.get('nodefs.available')).toBe(3);
});
