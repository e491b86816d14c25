import { type Histogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { Counter, reading, type Instrument } from './instruments.ts';

const resolutionMs = 10;
/** Longer than a typical scrape interval. */
const unreadMsMax = 300_000;

const rows: readonly (readonly [name: string, help: string, nanoseconds: (delays: Histogram) => number])[] = [
  ['min', 'The minimum recorded event loop delay.', (delays) => delays.min],
  ['max', 'The maximum recorded event loop delay.', (delays) => delays.max],
  ['mean', 'The mean of the recorded event loop delays.', (delays) => delays.mean],
  ['stddev', 'The standard deviation of the recorded event loop delays.', (delays) => delays.stddev],
  ...[50, 90, 99].map(
    (share) =>
      [
        `p${share}`,
        `The ${share}th percentile of the recorded event loop delays.`,
        (delays: Histogram) => delays.percentile(share),
      ] as const,
  ),
];

/**
 * The nodejs_eventloop_lag_*_seconds gauges. Sampling starts with the first scrape and stops when scrapes stop, because
 * it wakes the process 100 times a second and costs about 1% of a core per process.
 */
export function eventLoopLag(): readonly Instrument[] {
  const delays = monitorEventLoopDelay({ resolution: resolutionMs });
  let off: NodeJS.Timeout | undefined;
  const gauges = rows.map(([name, help, nanoseconds]) => ({
    gauge: new Counter(`nodejs_eventloop_lag_${name}_seconds`, help, [], 'gauge'),
    nanoseconds,
  }));
  // Collecting this gauge also updates the ones that follow it.
  const lag = reading('gauge', 'nodejs_eventloop_lag_seconds', 'Lag of event loop in seconds.', async () => {
    // Without samples, the histogram reports a minimum of 9 * 10^18.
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
