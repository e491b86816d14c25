import type { Clock } from '../../base/clock.ts';
import type { Endpoints } from './endpoints.ts';
import { memberStatus } from './member-status.ts';

const periodMs = 60_000;
/** The timeout for one member. */
const responseTimeoutMs = 500;

/**
 * Directs requests to the leader. Going through a follower adds two messages to each read and write, and wakes one more
 * process.
 */
export class LeaderSearch {
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  /** -Infinity forces a search at the next opportunity. */
  #dueMs = -Infinity;
  #search: Promise<void> | undefined;
  constructor(endpoints: Endpoints, clock: Clock) {
    this.#endpoints = endpoints;
    this.#clock = clock;
  }

  /** Called after each call, so that an idle client needs no timer. Searches at most once a minute. */
  remind(): void {
    if (this.#clock.monotonicMs() >= this.#dueMs) void this.findLeader();
  }

  /** Resolves when the leader is preferred, or was not found. */
  findLeader(): Promise<void> {
    if (this.#endpoints.count === 1) return Promise.resolve();
    this.#dueMs = this.#clock.monotonicMs() + periodMs;
    return (this.#search ??= this.#check().finally(() => {
      this.#search = undefined;
    }));
  }

  async #check(): Promise<void> {
    const present = this.#endpoints.pick();
    let leader: unknown;
    for (const endpoint of [present, ...this.#endpoints.all.filter((other) => other !== present)]) {
      const status = await memberStatus(endpoint, responseTimeoutMs).catch(() => undefined);
      if (status === undefined) continue;
      leader ??= status.leader;
      if (status.header?.member_id !== leader) continue;
      this.#endpoints.prefer(endpoint);
      return;
    }
  }
}
