import type { Clock } from '../clock.ts';

/** A larger difference means that the wall clock was adjusted. */
const jumpMs = 2;

/**
 * Wall time with microsecond resolution, combining the milliseconds of the wall clock with the fractions of the
 * monotonic clock. The true offset between them is the largest one observed, which occurs right after a millisecond
 * starts.
 */
export class HighResolutionTime {
  readonly #clock: Clock;
  /** Wall time minus monotonic time, or -Infinity before the first reading. */
  #offsetMs = -Infinity;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  nowMs(): number {
    const monotonicMs = this.#clock.monotonicMs();
    const offsetMs = this.#clock.nowMs() - monotonicMs;
    if (offsetMs > this.#offsetMs || offsetMs < this.#offsetMs - jumpMs) this.#offsetMs = offsetMs;
    return Math.round((monotonicMs + this.#offsetMs) * 1000) / 1000;
  }
}
