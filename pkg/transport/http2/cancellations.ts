import type { Clock } from '../../base/clock.ts';

/**
 * The work of a cancelled request does not stop with the reset. Within this window a client may cancel `perStream`
 * times its limit of concurrent streams, as with Go's server. Further requests are rejected.
 */
const cancelledMs = 1000;
const perStream = 4;

/** Counts the requests that one client has cancelled recently. */
export class Cancellations {
  readonly #clock: Clock;
  readonly #max: number;
  #count = 0;
  #sinceMs = 0;
  constructor(clock: Clock, streamsMax: number) {
    this.#clock = clock;
    this.#max = streamsMax * perStream;
  }
  add(): void {
    this.#forget();
    if (this.#count++ === 0) this.#sinceMs = this.#clock.monotonicMs();
  }
  get areTooMany(): boolean {
    this.#forget();
    return this.#count >= this.#max;
  }
  #forget(): void {
    if (this.#count > 0 && this.#clock.monotonicMs() - this.#sinceMs >= cancelledMs) this.#count = 0;
  }
}
