import type { Clock } from '../../base/clock.ts';
import type { EtcdClient } from '../../etcd/client/etcd-client.ts';

/**
 * A lease is shared by the objects written within a minute, or within a twentieth of the time to live if that is
 * shorter; objects may expire that much late. The limits are upstream's.
 */
const reuseSecondsMax = 60;
const reuseShare = 0.05;
const objectsPerLeaseMax = 1000;

interface Entry {
  readonly id: Promise<bigint>;
  readonly reuseUntilMs: number;
  objects: number;
}

/**
 * Leases by time to live, shared by objects that are written close together. A lease that could not be granted is
 * dropped at once.
 */
export class LeasePool {
  readonly #client: EtcdClient;
  readonly #clock: Clock;
  readonly #entries = new Map<number, Entry>();
  constructor(client: EtcdClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }
  lease(ttlSeconds: number): Promise<bigint> {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#entries.get(ttlSeconds);
    if (known !== undefined && nowMs < known.reuseUntilMs && known.objects < objectsPerLeaseMax) {
      known.objects++;
      return known.id;
    }
    const reuseSeconds = Math.min(reuseSecondsMax, ttlSeconds * reuseShare);
    const entry = {
      id: this.#client.leaseGrant(Math.ceil(ttlSeconds + reuseSeconds)),
      reuseUntilMs: nowMs + reuseSeconds * 1000,
      objects: 1,
    };
    this.#entries.set(ttlSeconds, entry);
    entry.id.catch(() => this.forget(ttlSeconds));
    return entry.id;
  }
  /** Renews the last lease with this time to live. Returns false if there is none. */
  async renew(ttlSeconds: number): Promise<boolean> {
    const entry = this.#entries.get(ttlSeconds);
    return entry !== undefined && this.#client.leaseKeepAlive(await entry.id);
  }
  /** Makes the next call request a new lease; for a lease that etcd has dropped. */
  forget(ttlSeconds: number): void {
    this.#entries.delete(ttlSeconds);
  }
}
