import { DerivedClock, type Timer } from '../../base/clock.ts';

/** A clock that exposes its next timer's deadline, so that virtual time can be advanced exactly to it. */
export class TrackingClock extends DerivedClock {
  readonly #waiting = new Set<{ readonly atMs: number }>();

  after(delayMs: number, callback: () => void): Timer {
    const entry = { atMs: this.nowMs() + delayMs };
    this.#waiting.add(entry);
    const timer = this.source.after(delayMs, () => {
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
