import type { Clock, Timer } from '../../base/clock.ts';

/** A clock that can tell when its next timer is due, so that whoever moves virtual time stops there. */
export class DueClock implements Clock {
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

  /** Infinity: nothing waits. */
  nextDueMs(): number {
    let next = Infinity;
    for (const { atMs } of this.#waiting) next = Math.min(next, atMs);
    return next;
  }
}
