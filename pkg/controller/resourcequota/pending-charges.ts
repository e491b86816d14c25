import { compareQuantities } from '../../api/quantity.ts';
import type { ResourceList } from '../../api/resources.ts';
import type { Clock } from '../../base/clock.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';

/** The time that a charged object gets to be stored, and to reach the informers. */
const arrivalMs = 1_000;

interface Sighting {
  readonly resourceVersion: string | undefined;
  readonly sinceMs: number;
}

/**
 * The API server charges a quota before it stores the object. A count in between would undo the charge, and let another
 * object exceed the limit. So a lower count that no event explains waits until the quota has stopped changing.
 */
export class PendingCharges {
  readonly #clock: Clock;
  readonly #sightings = new Map<string, Sighting>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the time until this count may be written, or 0. */
  waitMs(key: string, quota: ResourceQuota, counted: ResourceList): number {
    const charged = (quota.status?.used ?? {}) as ResourceList;
    const isLower = Object.entries(counted).some(
      ([name, amount]) => compareQuantities(amount, charged[name] ?? '0') < 0,
    );
    if (!isLower) return 0;
    const { resourceVersion } = quota.metadata;
    const nowMs = this.#clock.monotonicMs();
    let sighting = this.#sightings.get(key);
    if (sighting === undefined || sighting.resourceVersion !== resourceVersion) {
      sighting = { resourceVersion, sinceMs: nowMs };
      this.#sightings.set(key, sighting);
    }
    return Math.max(0, sighting.sinceMs + arrivalMs - nowMs);
  }

  forget(key: string): void {
    this.#sightings.delete(key);
  }
}
