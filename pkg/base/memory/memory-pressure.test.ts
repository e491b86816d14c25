import { silentLogger } from '../log.ts';
import { cgroupLimitBytes, oldGenerationBytes } from './memory-limits.ts';
import { MemoryPressure, type PressureLevel } from './memory-pressure.ts';

describe('MemoryPressure', () => {
  const heap = { live: 0, garbage: 0, cache: 0, collections: 0, pauseMs: 0, nowMs: 0 };
  let pressure: MemoryPressure;
  beforeEach(() => {
    Object.assign(heap, { live: 0, garbage: 0, cache: 0, collections: 0, pauseMs: 0, nowMs: 0 });
    const collect = (): void => {
      heap.garbage = 0;
      heap.collections++;
      heap.nowMs += heap.pauseMs;
    };
    const usage = (): number => heap.live + heap.garbage + heap.cache;
    pressure = new MemoryPressure({ usage, collect }, { monotonicMs: () => heap.nowMs }, silentLogger);
  });
  const levelAfter = (ms: number, change: Partial<typeof heap> = {}): PressureLevel => {
    Object.assign(heap, change, { nowMs: heap.nowMs + ms });
    return pressure.level();
  };

  test('does not count garbage, and collects only near the limit', () => {
    expect([levelAfter(10, { live: 0.3, garbage: 0.4 }), heap.collections]).toEqual(['none', 0]);
    expect([levelAfter(10, { garbage: 0.65 }), heap.collections]).toEqual(['none', 1]);
  });

  test('rises with the live objects, and ends below a lower threshold', () => {
    const levels = [0.76, 0.85, 0.7, 0.62, 0.5, 0.7].map((live) => levelAfter(1000, { live }));
    expect(levels).toEqual(['high', 'critical', 'high', 'high', 'none', 'none']);
  });

  test('collects deleted objects by itself, in at most a tenth of the time', () => {
    expect(levelAfter(10, { live: 0.76, pauseMs: 500 })).toBe('high');
    expect([levelAfter(4900, { live: 0.2, garbage: 0.56 }), heap.collections]).toEqual(['high', 1]);
    expect([levelAfter(100), heap.collections]).toEqual(['none', 2]);
  });

  test('empties caches only under pressure', () => {
    pressure.addCache(() => (heap.cache = 0));
    expect([levelAfter(10, { cache: 0.5, garbage: 0.3 }), heap.cache]).toEqual(['none', 0.5]);
    expect(levelAfter(10, { live: 0.26 })).toBe('high');
    expect([levelAfter(1000), heap.cache]).toEqual(['none', 0]);
  });
});

test.each<[string, Record<string, string>, number]>([
  ['no cgroups', {}, Infinity],
  ['v2 without a limit', { cgroup: '0::/\n', 'memory.max': 'max\n' }, Infinity],
  ['v2 in a namespace', { cgroup: '0::/\n', 'memory.max': '100\n' }, 100],
  [
    'v2 below a limited pod',
    { cgroup: '0::/pod/app\n', 'pod/memory.max': '100\n', 'pod/app/memory.max': '200\n' },
    100,
  ],
  [
    'v1 beside an empty v2',
    { cgroup: '4:cpu,memory:/a\n0::/\n', 'memory/a/memory.stat': 'rss 1\nhierarchical_memory_limit 100\n' },
    100,
  ],
  [
    'v1 mounted at its own cgroup',
    { cgroup: '4:memory:/a/b\n', 'memory/memory.stat': 'hierarchical_memory_limit 7\n' },
    7,
  ],
])('the cgroup limit with %s', (_name, files, bytes) => {
  expect(cgroupLimitBytes((file) => files[file.replace(/^\/(proc\/self|sys\/fs\/cgroup)\//, '')] ?? '')).toBe(bytes);
});

test('the last flag sets the old generation, and without one the young generation is subtracted', () => {
  const megabytes = (flags: string, limit: number): number => oldGenerationBytes(flags, limit * 2 ** 20) / 2 ** 20;
  expect(megabytes('--max-old-space-size=500 --max_old_space_size=64', 112)).toBe(64);
  expect([megabytes('', 300), megabytes('--max-old-space-size=0', 4288)]).toEqual([240, 4096]);
});
