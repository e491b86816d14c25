import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../errors.ts';

type Probe<T> = () => T | undefined | false | Promise<T | undefined | false>;

export interface UntilOptions {
  /** Default: a minute, which is generous for the sake of slow hosts. */
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
  /** Whether an error of the probe only means "not yet". The last one becomes the cause of a timeout. */
  readonly retriesErrors?: boolean;
  /** Returns more text for the message of a timeout. */
  readonly details?: () => string;
}

/**
 * Polls in real time until the probe returns something other than `undefined` or `false`, and returns that. Without
 * `what`, a timeout is reported with the probe's source text.
 */
export function until<T>(probe: Probe<T>, options?: UntilOptions): Promise<T>;
export function until<T>(what: string, probe: Probe<T>, options?: UntilOptions): Promise<T>;
export function until<T>(first: string | Probe<T>, second?: Probe<T> | UntilOptions, third?: UntilOptions): Promise<T> {
  return typeof first === 'string'
    ? poll(first, second as Probe<T>, third)
    : poll(String(first), first, second as UntilOptions | undefined);
}

async function poll<T>(
  what: string,
  probe: Probe<T>,
  { timeoutMs = 60_000, intervalMs = 5, retriesErrors = false, details }: UntilOptions = {},
): Promise<T> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    let cause: unknown;
    try {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
    } catch (err) {
      if (!retriesErrors) throw err;
      cause = err;
    }
    if (performance.now() > endMs) {
      const more = [details?.(), cause === undefined ? undefined : `last error: ${errorMessage(cause)}`];
      const lines = [`timed out after ${timeoutMs / 1000} s waiting for: ${what}`, ...more];
      throw new Error(lines.filter((line) => line !== undefined).join('\n'), { cause });
    }
    await delay(intervalMs);
  }
}
