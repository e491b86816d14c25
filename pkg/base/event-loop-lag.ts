import { type IntervalHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { Counter, reading, type Instrument } from './instruments.ts';

const resolutionMs = 10;
/** Longer than between two scrapes. */
const unreadMsMax = 300_000;

const rows: readonly (readonly [name: string, help: string, nanoseconds: (delays: IntervalHistogram) => number])[] = [
  ['min', 'The minimum recorded event loop delay.', (delays) => delays.min],
  ['max', 'The maximum recorded event loop delay.', (delays) => delays.max],
  ['mean', 'The mean of the recorded event loop delays.', (delays) => delays.mean],
  ['stddev', 'The standard deviation of the recorded event loop delays.', (delays) => delays.stddev],
  ...[50, 90, 99].map(
    (share) =>
      [
        `p${share}`,
        `The ${share}th percentile of the recorded event loop delays.`,
        (delays: IntervalHistogram) => delays.percentile(share),
      ] as const,
  ),
];

/**
 * The gauges nodejs_eventloop_lag_*_seconds. The delays are recorded from the first scrape on, and as long as others
 * follow: it wakes the process a hundred times a second, which is a hundredth of a core, in twenty processes.
 */
export function eventLoopLag(): readonly Instrument[] {
  const delays = monitorEventLoopDelay({ resolution: resolutionMs });
  let off: NodeJS.Timeout | undefined;
  const gauges = rows.map(([name, help, nanoseconds]) => ({
    gauge: new Counter(`nodejs_eventloop_lag_${name}_seconds`, help, [], 'gauge'),
    nanoseconds,
  }));
  // The first instrument of a scrape sets those after it.
  const lag = reading('gauge', 'nodejs_eventloop_lag_seconds', 'Lag of event loop in seconds.', async () => {
    // Without records, the smallest of them is 9 * 10^18.
    for (const { gauge, nanoseconds } of gauges) gauge.set([], delays.count === 0 ? 0 : nanoseconds(delays) / 1e9);
    delays.reset();
    delays.enable();
    clearTimeout(off);
    off = setTimeout(() => delays.disable(), unreadMsMax).unref();
    const start = performance.now();
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
    return (performance.now() - start) / 1000;
  });
  return [lag, ...gauges.map(({ gauge }) => gauge)];
}
