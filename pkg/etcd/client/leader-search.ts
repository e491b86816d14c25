import type { Clock } from '../../base/clock.ts';
import type { Endpoints } from './endpoints.ts';
import { memberStatus } from './member-status.ts';

const periodMs = 60_000;
/** How long one member may take to answer. */
const responseTimeoutMs = 500;

/**
 * Makes the leader the member that is used: through another one each write and each read takes two more messages, and a
 * process more has to wake for it.
 */
export class LeaderSearch {
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  /** -Infinity: look at the next occasion. */
  #dueMs = -Infinity;
  #looking: Promise<void> | undefined;
  constructor(endpoints: Endpoints, clock: Clock) {
    this.#endpoints = endpoints;
    this.#clock = clock;
  }

  /** Called after calls, so that an idle client needs no timer. Looks once a minute. */
  remind(): void {
    if (this.#clock.monotonicMs() >= this.#dueMs) void this.look();
  }

  /** Resolves when the leader is preferred, or was not found. */
  look(): Promise<void> {
    if (this.#endpoints.count === 1) return Promise.resolve();
    this.#dueMs = this.#clock.monotonicMs() + periodMs;
    return (this.#looking ??= this.#check().finally(() => {
      this.#looking = undefined;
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
