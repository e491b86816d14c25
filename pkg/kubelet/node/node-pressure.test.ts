import { VirtualClock } from '../../base/clock.ts';
import { NodePressure } from './node-pressure.ts';
import { parseThresholds, type Supplies } from './thresholds.ts';

const none = { memory: false, disk: false, pid: false };
const gibibyte = 2 ** 30;

test('sets a condition as soon as any threshold is met, and keeps it for the transition period', () => {
  const clock = new VirtualClock();
  const { hard, soft } = parseThresholds({
    evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '10%' },
    evictionSoft: { 'memory.available': '1Gi' },
    evictionSoftGracePeriod: { 'memory.available': '1m30s' },
  });
  const pressure = new NodePressure(clock, [...hard, ...soft], 300_000);
  const free = (bytes: number): readonly [boolean, readonly string[]] => {
    const evaluated = pressure.evaluate({
      'memory.available': { available: bytes, capacity: 4 * gibibyte },
      'nodefs.available': { available: 11, capacity: 100 },
    });
    expect(evaluated.pressure).toEqual({ ...none, memory: evaluated.pressure.memory });
    return [evaluated.pressure.memory, evaluated.starved.map(({ amount }) => amount)];
  };
  expect(free(gibibyte)).toEqual([false, []]);
  expect(free(gibibyte - 1)).toEqual([true, []]);
  clock.advance(90_000);
  expect(free(gibibyte - 1)).toEqual([true, ['1Gi']]);
  expect(free(50 * 2 ** 20)).toEqual([true, ['100Mi', '1Gi']]);
  clock.advance(299_999);
  expect(free(gibibyte)).toEqual([true, []]);
  clock.advance(1);
  expect(free(gibibyte)).toEqual([false, []]);
});

test('the grace period resets when the resource recovers', () => {
  const clock = new VirtualClock();
  const { soft } = parseThresholds({
    evictionHard: {},
    evictionSoft: { 'pid.available': '1000' },
    evictionSoftGracePeriod: { 'pid.available': '1m' },
  });
  const pressure = new NodePressure(clock, soft, 0);
  const starved = (available: number): number =>
    pressure.evaluate({ 'pid.available': { available, capacity: 32_768 } }).starved.length;
  expect(starved(999)).toBe(0);
  clock.advance(50_000);
  expect(starved(1000)).toBe(0);
  clock.advance(50_000);
  expect(starved(999)).toBe(0);
  clock.advance(60_000);
  expect(starved(999)).toBe(1);
});

test('pods are evicted until evictionMinimumReclaim is available above the threshold', () => {
  const { hard } = parseThresholds({
    evictionHard: { 'nodefs.available': '10%' },
    evictionMinimumReclaim: { 'nodefs.available': '5%' },
  });
  const pressure = new NodePressure(new VirtualClock(), hard, 0);
  const free = (available: number): Supplies => ({ 'nodefs.available': { available, capacity: 100 } });
  const starved = (available: number): boolean => pressure.evaluate(free(available)).starved.length > 0;
  expect([12, 9, 12, 14, 15, 12].map(starved)).toEqual([false, true, true, true, false, false]);
  expect([14, 15].map((available) => pressure.isRelieved(free(available)))).toEqual([false, true]);
});

test('percentages are relative to capacity, and 0% disables a threshold', () => {
  const { hard } = parseThresholds({ evictionHard: { 'nodefs.inodesFree': '5%', 'nodefs.available': '0%' } });
  const pressure = new NodePressure(new VirtualClock(), hard, 0);
  const inodes = (available: number): boolean =>
    pressure.evaluate({
      'nodefs.inodesFree': { available, capacity: 1000 },
      'nodefs.available': { available: 0, capacity: 10 },
    }).pressure.disk;
  expect([inodes(50), inodes(49), inodes(50)]).toEqual([false, true, false]);
});

test.each([
  [{ 'memory.free': '1Gi' }, 'evictionHard: unsupported eviction signal memory.free; valid signals: memory.available,'],
  [{ 'memory.available': 'much' }, 'evictionHard: quantities must match'],
  [{ 'memory.available': '-1' }, 'eviction threshold memory.available must be positive: -1'],
  [{ 'nodefs.available': '101%' }, 'eviction percentage threshold nodefs.available must be <= 100%: 101%'],
])('rejects %j', (evictionHard, text) =>
  expect(() => parseThresholds({ evictionHard: evictionHard as unknown as Readonly<Record<string, string>> })).toThrow(
    text,
  ),
);

test('reports an invalid signal or amount in evictionMinimumReclaim', () => {
  const reclaim = (evictionMinimumReclaim: Readonly<Record<string, string>>): unknown =>
    parseThresholds({ evictionHard: {}, evictionMinimumReclaim });
  expect(() => reclaim({ disk: '1Gi' })).toThrow('evictionMinimumReclaim: unsupported eviction signal disk');
  expect(() => reclaim({ 'pid.available': '-5' })).toThrow(
    'negative eviction minimum reclaim specified for pid.available',
  );
});
