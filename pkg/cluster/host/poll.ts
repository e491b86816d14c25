import { sleep, SystemClock, type Clock } from '../../base/clock.ts';

/**
 * Calls `check` until it returns a truthy value, and returns that value. Returns undefined if a call that began after
 * `timeoutMs` has none, so a pause of this process causes no timeout. An interval can depend on the elapsed time.
 */
export async function poll<T>(
  check: () => T | Promise<T>,
  timeoutMs: number,
  intervalMs: number | ((elapsedMs: number) => number) = 10,
  clock: Clock = new SystemClock(),
): Promise<T | undefined> {
  const startMs = clock.monotonicMs();
  for (;;) {
    const elapsedMs = clock.monotonicMs() - startMs;
    const value = await check();
    if (value) return value;
    if (elapsedMs > timeoutMs) return undefined;
    await sleep(clock, typeof intervalMs === 'number' ? intervalMs : intervalMs(elapsedMs));
  }
}
