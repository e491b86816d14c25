import { Counter, exponentialBounds, Histogram } from './instruments.ts';
import { createRegistry } from './metrics.ts';
import { VirtualClock } from '../clock.ts';

test('metrics are rendered in text format with cumulative buckets', async () => {
  const calls = new Counter('calls_total', 'Calls.', ['code', 'verb']);
  const times = new Histogram('call_seconds', 'Time of a call.', ['verb'], [0.1, 1]);
  calls.add(['200', 'GET']);
  calls.add(['200', 'GET'], 2);
  calls.add(['"<error>"', 'GET']);
  for (const ms of [50, 100, 500, 2000]) times.observeMs(ms, ['GET']);
  const registry = createRegistry();
  registry.register(calls, times);
  const text = await registry.metrics();
  for (const line of [
    '# TYPE calls_total counter',
    'calls_total{code="200",verb="GET"} 3',
    String.raw`calls_total{code="\"<error>\"",verb="GET"} 1`,
    '# TYPE call_seconds histogram',
    'call_seconds_bucket{verb="GET",le="0.1"} 2',
    'call_seconds_bucket{verb="GET",le="1"} 3',
    'call_seconds_bucket{verb="GET",le="+Inf"} 4',
    'call_seconds_sum{verb="GET"} 2.65',
    'call_seconds_count{verb="GET"} 4',
  ])
    expect(text.split('\n')).toContain(line);
});

test('work is timed whether it succeeds or fails', async () => {
  const clock = new VirtualClock(0);
  const times = new Histogram('work_seconds', 'Time of work.', ['succeeded'], exponentialBounds(1, 10, 2));
  const label = (succeeded: boolean): readonly string[] => [String(succeeded)];
  expect(await times.time(clock, label, () => Promise.resolve(7))).toBe(7);
  await expect(times.time(clock, label, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(times.rows().filter(({ suffix }) => suffix === '_count')).toEqual([
    { suffix: '_count', labels: { succeeded: 'true' }, value: 1 },
    { suffix: '_count', labels: { succeeded: 'false' }, value: 1 },
  ]);
});
