import { sleep, type Clock } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';

export interface TimeLimit {
  readonly clock: Clock;
  readonly limitMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Waits for `work`, but rejects after the limit or when the signal aborts. Powering off the node ends the work. */
export async function withinTime<T>(work: Promise<T>, { clock, limitMs, signal }: TimeLimit): Promise<T> {
  const link = linkSignal(signal);
  const expired = sleep(clock, limitMs, { signal: link.signal }).then(() => {
    throw new Error(`no response within ${Math.round(limitMs / 1000)} s`);
  });
  try {
    return await Promise.race([work, expired]);
  } finally {
    link.abort();
    link.unlink();
  }
}
