import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';

/** Timers may fire a fraction of a millisecond early. */
const earlyMaxMs = 1;

/**
 * The back-off of one step that keeps failing. A pod is also synced for other reasons, such as a probe result or the
 * remains of the failed attempt, so the step asks the schedule before it runs.
 */
export class RetrySchedule {
  readonly #clock: Clock;
  readonly #random: Random;
  #failures = 0;
  #dueMs = -Infinity;
  constructor({ clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#clock = clock;
    this.#random = random;
  }

  /** The number of consecutive failures. */
  get failures(): number {
    return this.#failures;
  }
  /** The time until the next attempt, or 0 if it may run now. */
  get remainingMs(): number {
    const remainingMs = this.#dueMs - this.#clock.monotonicMs();
    return remainingMs < earlyMaxMs ? 0 : remainingMs;
  }

  /** Records a failure, and returns the time until the next attempt. */
  fail(backoff: BackoffOptions): number {
    this.#failures++;
    const delayMs = backoffMs(backoff, this.#failures, this.#random);
    this.#dueMs = this.#clock.monotonicMs() + delayMs;
    return delayMs;
  }
  /** Call this after a success, and when the cause of the failure may be gone. */
  reset(): void {
    this.#failures = 0;
    this.#dueMs = -Infinity;
  }
}
