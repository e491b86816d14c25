import type { Clock, Timer } from '../base/clock.ts';

/** A clock that exposes its next timer's deadline, so that virtual time can be advanced exactly to it. */
export class TrackingClock implements Clock {
  readonly #clock: Clock;
  readonly #waiting = new Set<{ readonly atMs: number }>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }
  after(delayMs: number, callback: () => void): Timer {
    const entry = { atMs: this.nowMs() + delayMs };
    this.#waiting.add(entry);
    const timer = this.#clock.after(delayMs, () => {
      this.#waiting.delete(entry);
      callback();
    });
    return {
      cancel: () => {
        this.#waiting.delete(entry);
        timer.cancel();
      },
    };
  }

  /** Returns Infinity if no timer is pending. */
  nextDueMs(): number {
    let next = Infinity;
    for (const { atMs } of this.#waiting) next = Math.min(next, atMs);
    return next;
  }
}
