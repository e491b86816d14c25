import type { Random } from './random.ts';

export interface BackoffOptions {
  readonly baseMs: number;
  readonly factor: number;
  readonly maxMs: number;
  /** The largest random addition, as a fraction of the delay; 0 for none. */
  readonly jitter: number;
}

/** Returns the delay in milliseconds before attempt `failures` + 1. `failures` counts from 1. */
export function backoffMs(options: BackoffOptions, failures: number, random?: Random): number {
  const delay = Math.min(options.maxMs, options.baseMs * options.factor ** Math.max(0, failures - 1));
  return random === undefined ? delay : delay * (1 + options.jitter * random.next());
}

/** Counts consecutive failures of one operation and returns the delay before the next attempt. */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Random | undefined;
  #failures = 0;
  constructor(options: BackoffOptions, random?: Random) {
    this.#options = options;
    this.#random = random;
  }
  get failures(): number {
    return this.#failures;
  }
  nextMs(): number {
    this.#failures++;
    return backoffMs(this.#options, this.#failures, this.#random);
  }
  reset(): void {
    this.#failures = 0;
  }
}

/** Normal response time. Even a fast host takes this long when many processes start at once. */
const usualMs = 1500;
const usualRestMs = 500;

/**
 * Returns the delay before the next poll, given that the last one took `tookMs`: four times as long, capped at 500 ms,
 * or at 5 s once responses are slower than normal. On a slow host, frequent polling would take CPU time from the
 * process that is being waited for.
 */
export function pollDelayMs(tookMs: number): number {
  const late = 4 * Math.max(0, tookMs - usualMs);
  return Math.min(4 * tookMs, usualRestMs + late, 5000);
}
