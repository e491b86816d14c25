import { sleep, SystemClock, type Clock } from '../../base/clock.ts';

/** Calls `check` until it returns a truthy value, and returns that value. Returns undefined after `timeoutMs`. */
export async function poll<T>(
  check: () => T | Promise<T>,
  timeoutMs: number,
  intervalMs = 10,
  clock: Clock = new SystemClock(),
): Promise<T | undefined> {
  const deadline = clock.monotonicMs() + timeoutMs;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (clock.monotonicMs() > deadline) return undefined;
    await sleep(clock, intervalMs);
  }
}
