import type { Clock } from './clock.ts';

/** A wall clock that differs by more has been set anew. */
const jumpMs = 2;

/**
 * Wall time with microseconds, from the whole milliseconds of one clock and the fractions of the other. Their
 * difference is largest right after a millisecond has begun, and that is the true one.
 */
export class HighResolutionTime {
  readonly #clock: Clock;
  /** Wall time less monotonic time; -Infinity before the first reading. */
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
