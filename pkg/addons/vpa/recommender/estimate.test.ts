import { describe, expect, test } from '@jest/globals';
import { ContainerUsage, type MemoryRules } from './container-usage.ts';
import { estimate } from './estimate.ts';
import { cpuScale, DecayingHistogram, memoryScale } from './histogram.ts';

const [hourMs, dayMs] = [3_600_000, 24 * 3_600_000];
const startMs = Date.UTC(2026, 0, 1);
const rules: MemoryRules = { intervalMs: dayMs, intervalCount: 8, bumpRatio: 1.2, bumpMinBytes: 1e8 };

describe('a histogram', () => {
  test('returns the upper bound of the bucket that contains a percentile', () => {
    const histogram = new DecayingHistogram(cpuScale);
    expect(histogram.percentile(0.9)).toBe(0);
    for (let index = 1; index <= 10; index++) histogram.add(index, 1, startMs);
    expect([0, 0.5, 1].map((part) => Number(histogram.percentile(part).toFixed(3)))).toEqual([1.016, 5.057, 10.208]);
    histogram.add(1e9, 1, startMs);
    expect(histogram.percentile(1)).toBeGreaterThan(1000);
  });

  test('an old sample has half of the weight after a day, and hardly any after a month', () => {
    const histogram = new DecayingHistogram(memoryScale);
    histogram.add(1e9, 3, startMs);
    histogram.add(1e8, 1, startMs + dayMs);
    expect(histogram.percentile(0.4)).toBeLessThan(2e8);
    expect(histogram.percentile(0.41)).toBeGreaterThan(1e9);
    histogram.add(1e8, 1, startMs + 30 * dayMs);
    expect(histogram.percentile(0.9999)).toBeLessThan(2e8);
  });

  test('is unchanged after a save and load, even years later', () => {
    const histogram = new DecayingHistogram(memoryScale);
    for (let day = 0; day < 800; day++) histogram.add(1e8 + day * 1e6, 1, startMs + day * dayMs);
    const restored = new DecayingHistogram(memoryScale);
    restored.load(JSON.parse(JSON.stringify(histogram.save())) as never);
    for (const part of [0.1, 0.5, 0.9, 1]) expect(restored.percentile(part)).toBe(histogram.percentile(part));
  });

  test.each([
    ['an unknown bucket', { bucketWeights: { 5000: 1 }, totalWeight: 1 }, 'bucket 5000 has the weight 1'],
    ['a negative weight', { bucketWeights: { 1: -1 }, totalWeight: 1 }, 'bucket 1 has the weight -1'],
    ['a total that is not a number', { totalWeight: 'x' as never }, 'its total weight is x'],
  ])('rejects a checkpoint with %s, and stays unchanged', (_, checkpoint, message) => {
    const histogram = new DecayingHistogram(cpuScale);
    histogram.add(1, 1, startMs);
    expect(() => histogram.load(checkpoint)).toThrow(message);
    expect(histogram.percentile(1)).toBeGreaterThan(1);
  });
});

describe('container usage', () => {
  const pod = { uid: 'a', startMs };
  const use = (usage: ContainerUsage, atMs: number, bytes: number): void =>
    usage.addSample(pod, { atMs, cores: 0.1, bytes }, rules);

  test('records one memory peak per day', () => {
    const usage = new ContainerUsage(startMs);
    for (let hour = 0; hour < 24; hour++) use(usage, startMs + hour * hourMs, hour === 5 ? 9e8 : 1e8);
    expect(usage.memory.percentile(0)).toBeGreaterThan(9e8);
    use(usage, startMs + 25 * hourMs, 1e8);
    expect(usage.memory.percentile(0)).toBeLessThan(2e8);
    expect(usage.memory.percentile(1)).toBeGreaterThan(9e8);
  });

  test('counts a sample and a kill once, also after a restart', () => {
    const usage = new ContainerUsage(startMs);
    use(usage, startMs + 1000, 1e8);
    use(usage, startMs + 1000, 1e8);
    const killed = { atMs: startMs + 900, requestedBytes: 1e9 };
    usage.addOutOfMemory(pod, killed, rules);
    usage.addOutOfMemory(pod, killed, rules);
    expect(usage.samples).toBe(1);
    const peak = usage.memory.percentile(1);
    expect(peak).toBeGreaterThan(1.2e9);
    const restored = ContainerUsage.restore(usage.save(startMs), startMs + 5000);
    restored.addOutOfMemory(pod, killed, rules);
    use(restored, startMs + 6000, 1e8);
    expect([restored.memory.percentile(0), restored.memory.percentile(1)]).toEqual([peak, peak]);
    expect(() => ContainerUsage.restore({ version: 'v2' }, startMs)).toThrow('its version is v2');
  });

  test('is forgotten after eight days without a sample', () => {
    const usage = new ContainerUsage(startMs);
    use(usage, startMs, 1e8);
    expect([7, 8].map((days) => usage.isExpired(startMs + days * dayMs, rules))).toEqual([false, true]);
  });
});

test('the bounds of an estimate narrow as the history grows', () => {
  const usage = new ContainerUsage(startMs);
  const after: Record<string, readonly (number | undefined)[]> = {};
  for (let minute = 0; minute <= 7 * 1440; minute++) {
    usage.addSample({ uid: 'a', startMs }, { atMs: startMs + minute * 60_000, cores: 1, bytes: 1e9 }, rules);
    if (![0, 5, 1440, 7 * 1440].includes(minute)) continue;
    const { lowerBound, target, upperBound } = estimate(usage, 1);
    after[minute] = [lowerBound.cpu, target.cpu, upperBound.cpu];
  }
  expect(after).toEqual({
    0: [25, 1168, 1e14],
    5: [704, 1168, 337552],
    1440: [1165, 1168, 2336],
    [7 * 1440]: [1167, 1168, 1334],
  });
});
