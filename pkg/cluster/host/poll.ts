import { setTimeout as delay } from 'node:timers/promises';

/** Calls `check` until it returns a truthy value, and returns that value. Returns undefined after `timeoutMs`. */
export async function poll<T>(check: () => T | Promise<T>, timeoutMs: number, intervalMs = 10): Promise<T | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (performance.now() > deadline) return undefined;
    await delay(intervalMs);
  }
}
