import type { Clock } from '../base/clock.ts';

export interface Deadline {
  readonly signal: AbortSignal;
  /** Removes the timer and the listener. */
  end(): void;
}

/** Returns a signal that aborts with its parent, or with `reason` after `ms`. With 0, there is no timeout. */
export function startDeadline(parent: AbortSignal, clock: Clock, ms: number, reason: Error): Deadline {
  const controller = new AbortController();
  const follow = (): void => controller.abort(parent.reason);
  if (parent.aborted) follow();
  else parent.addEventListener('abort', follow);
  const timer = ms > 0 ? clock.after(ms, () => controller.abort(reason)) : undefined;
  return {
    signal: controller.signal,
    end: () => {
      timer?.cancel();
      parent.removeEventListener('abort', follow);
    },
  };
}
