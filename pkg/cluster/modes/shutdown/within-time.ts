import type { Clock } from '../../../base/clock.ts';
import { untilAborted } from '../../../base/signals.ts';

export interface TimeLimit {
  readonly clock: Clock;
  readonly limitMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Waits for `work`, but rejects after the limit or when the signal aborts. Powering off the node ends the work. */
export function withinTime<T>(work: Promise<T>, { clock, limitMs, signal }: TimeLimit): Promise<T> {
  const expiry = new AbortController();
  const timer = clock.after(limitMs, () =>
    expiry.abort(new Error(`no response within ${Math.round(limitMs / 1000)} s`)),
  );
  return untilAborted(untilAborted(work, expiry.signal), signal).finally(() => timer.cancel());
}
