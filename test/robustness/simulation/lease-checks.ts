import { clockDrift } from './member.ts';
import type { World } from './world.ts';

interface KnownLease {
  readonly ttl: number;
  /** No member may end it earlier than this. */
  notBefore: number;
  /** The time of the last renewal request, acknowledged or not. */
  requestedAt: number;
  revokedByClient: boolean;
}

/**
 * Checks that a lease lives at least its ttl after each acknowledged grant or renewal, and expires after the last one.
 */
export class LeaseChecks {
  readonly #world: World;
  readonly #leases = new Map<string, KnownLease>();
  readonly #gone = new Map<string, number>();
  constructor(world: World) {
    this.#world = world;
  }
  get count(): number {
    return this.#leases.size;
  }
  get allGone(): boolean {
    return [...this.#leases.keys()].every((id) => this.#gone.has(id));
  }
  /** Records a grant. `askedAt` is the time of the request; the ttl began then or later. */
  granted(id: string, ttl: number, requestedAt: number): void {
    this.#leases.set(id, { ttl, notBefore: this.#end(requestedAt, ttl), requestedAt, revokedByClient: false });
    this.#checkGone(id);
  }
  requesting(id: string): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.requestedAt = this.#world.now;
  }
  renewed(id: string, ttl: number, requestedAt: number): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    lease.notBefore = Math.max(lease.notBefore, this.#end(requestedAt, ttl));
    this.#checkGone(id);
  }
  revoking(id: string): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.revokedByClient = true;
  }
  /** Records a revocation that was applied. */
  revoked(id: string): void {
    this.#gone.set(id, this.#world.present);
    this.#checkGone(id);
  }
  /**
   * Checks that all leases without renewals have expired. There were no faults since `calmSince`, which is long enough
   * for any ttl.
   */
  finish(calmSince: number): void {
    for (const [id, lease] of this.#leases) {
      if (this.#gone.has(id) || lease.requestedAt > calmSince) continue;
      this.#world.fail(
        'lease-late',
        `lease ${id} of ${lease.ttl} s, last renewed at ${lease.requestedAt.toFixed(0)}, still exists at ${this.#world.now.toFixed(0)}; no faults since ${calmSince.toFixed(0)}`,
      );
    }
  }
  #end(requestedAt: number, ttl: number): number {
    return requestedAt + (ttl * 1000) / (1 + clockDrift);
  }
  #checkGone(id: string): void {
    const lease = this.#leases.get(id);
    const goneAt = this.#gone.get(id);
    if (lease === undefined || goneAt === undefined || lease.revokedByClient || goneAt >= lease.notBefore) return;
    this.#world.fail(
      'lease-early',
      `lease ${id} of ${lease.ttl} s expired at ${goneAt.toFixed(0)}, but it was acknowledged until ${lease.notBefore.toFixed(0)}`,
    );
  }
}
