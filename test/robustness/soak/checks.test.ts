import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { Ledger } from './ledger.ts';
import { type Sample, trendFailures, trendsOf } from './samples.ts';
import { trendOf } from './trend.ts';

test.each<[string, (step: number) => number, string]>([
  ['a constant', () => 100, 'level'],
  ['a warm-up', (step) => 200 * (1 - Math.exp(-step / 10)), 'level'],
  ['the sawtooth of garbage collection', (step) => 100 + (step % 8) * 10, 'level'],
  ['a single step', (step) => (step < 70 ? 100 : 200), 'level'],
  ['spikes at the end', (step) => (step > 115 ? 900 : 100), 'level'],
  ['a leak', (step) => 100 + step, 'growing'],
  ['a leak under a sawtooth', (step) => 100 + step + (step % 8) * 10, 'growing'],
  ['a leak in steps', (step) => 100 + 20 * Math.floor(step / 15), 'growing'],
  ['a leak that starts late', (step) => 100 + 2 * Math.max(0, step - 70), 'growing'],
])('the trend of %s with noise', (_name, valueAt, verdict) => {
  const random = new SeededRandom(1);
  const points = Array.from({ length: 120 }, (_, step) => ({
    seconds: step * 10,
    value: valueAt(step) + randomInt(random, -8, 9),
  }));
  expect(trendOf(points, { absolute: 20, relative: 0.1 }).verdict).toBe(verdict);
});

test('restarts do not hide a leak, and a measure without enough samples fails', () => {
  const samples = Array.from({ length: 90 }, (_, step): Sample => {
    const series = { node: 'w1', component: 'kubelet', measure: 'descriptors' } as const;
    return { ...series, seconds: step, instance: String(Math.floor(step / 30)), value: 20 + (step % 30) * 5 };
  });
  const short: Sample = { node: 'w1', component: '', measure: 'mounts', seconds: 0, instance: '0', value: 9 };
  expect(trendFailures(trendsOf([...samples, short]))).toEqual([
    'w1 kubelet descriptors grew by 95; 32 is allowed',
    ...['memoryMb', 'mounts', 'rules', 'diskMb'].map((measure) => `too few samples of ${measure}; run for longer`),
  ]);
});

test('the ledger accepts either outcome of an unacknowledged write, and reports lost writes and deletions', () => {
  const ledger = new Ledger();
  ledger.acknowledge('a', 1);
  ledger.attempt('a', 2);
  for (const state of [1, 2]) ledger.observe('a', state);
  expect(ledger.losses).toEqual([]);
  ledger.acknowledge('a', 3);
  ledger.observe('a', 2);
  ledger.acknowledge('b', 1);
  ledger.observe('b', undefined);
  ledger.acknowledge('c', undefined);
  ledger.observe('c', 1);
  expect(ledger.losses).toEqual([
    'a is 2, but should be 3',
    'b is absent, but should be 1',
    'c is 1, but should be absent',
  ]);
});
