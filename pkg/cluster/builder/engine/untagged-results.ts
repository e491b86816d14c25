import type { Clock } from '../../../base/clock.ts';

const holdMs = 60_000;

/** The images that requests have just produced without a name. Tilt tags each build only afterwards, by its ID. */
export class UntaggedResults {
  /** The cache keeps these, whatever its limit. */
  readonly digests = new Set<string>();
  readonly #clock: Clock;
  readonly #onExpiry: () => void;
  constructor(clock: Clock, onExpiry: () => void) {
    this.#clock = clock;
    this.#onExpiry = onExpiry;
  }

  hold(digest: string): void {
    this.digests.add(digest);
    this.#clock.after(holdMs, () => {
      this.digests.delete(digest);
      this.#onExpiry();
    });
  }
}
