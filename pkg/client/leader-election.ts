import { type Clock, sleep } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import { linkSignal } from '../base/signals.ts';
import type { Lease, LeaseSpec } from '../generated/types/coordination-v1.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { ignoreCodes } from './client-error.ts';
import { leases } from './resources.ts';

export interface LeaderElectionOptions {
  readonly client: ApiClient;
  readonly lease: { readonly namespace: string; readonly name: string };
  readonly identity: string;
  /** Other candidates take over this long after the last renewal they observed. */
  readonly leaseDurationMs: number;
  /**
   * A leader that could not renew for this long stops leading; must be less than the lease duration. Time in which the
   * process was suspended does not count.
   */
  readonly renewDeadlineMs: number;
  /** The delay between attempts to acquire the Lease, and after a failed renewal. */
  readonly retryPeriodMs: number;
  /** Runs while this process leads; its signal aborts when leadership ends. */
  readonly onLeading: (signal: AbortSignal) => Promise<void>;
  /** Called for every new leader, including this process. */
  readonly onNewLeader?: (identity: string) => void;
}

/** Retry quickly until the first response: the API server may still be starting, and there may be no leader yet. */
const unseenRetryMs = 250;

/** The longest time that a stop waits for each of the two requests that release the Lease. */
const releaseMaxMs = 1000;

export class LeadershipLost extends Error {
  override readonly name = 'LeadershipLost';
  readonly code = 'LEADERSHIP_LOST';
}

/**
 * The last lease record that a candidate saw, and when by its own monotonic clock. Clocks of different hosts are never
 * compared.
 */
interface Observation {
  readonly record: string;
  readonly holder: string;
  readonly atMs: number;
}

/**
 * Acquires the Lease, leads and renews it. Resolves when `signal` aborts (the Lease is released immediately, so that
 * another candidate can take over without waiting). Rejects with LeadershipLost when the Lease could not be renewed;
 * the process should exit then. There is at most one leader at any time if all clocks run at about the same speed.
 */
export async function runLeaderElection(
  options: LeaderElectionOptions,
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<void> {
  const candidate = new Candidate(options, deps);
  while (!signal.aborted) {
    if (await candidate.tryAcquire(signal)) break;
    const periodMs = candidate.hasSeenLease ? options.retryPeriodMs : Math.min(options.retryPeriodMs, unseenRetryMs);
    await sleep(deps.clock, periodMs * (1 + 0.2 * deps.random.next()), { signal }).catch(() => undefined);
  }
  if (signal.aborted) return;
  deps.logger.info(
    { lease: `${options.lease.namespace}/${options.lease.name}`, identity: options.identity },
    'became leader',
  );
  const leading = linkSignal(signal);
  const work = options.onLeading(leading.signal).then(
    () => undefined,
    (err: unknown) => {
      if (!leading.signal.aborted) throw err;
    },
  );
  try {
    await Promise.race([work, candidate.keep(leading.signal)]);
    if (!signal.aborted && !candidate.lost) await work;
  } finally {
    leading.abort(new LeadershipLost('leadership ended'));
    leading.unlink();
    await work.catch(() => undefined);
    if (!candidate.lost) await candidate.release();
  }
  if (candidate.lost)
    throw new LeadershipLost(`lease ${options.lease.namespace}/${options.lease.name} could not be renewed`);
}

/**
 * The remaining time of a deadline. If a wait took longer than its limit, the process was suspended: the excess is not
 * subtracted.
 */
class Allowance {
  readonly #clock: Clock;
  leftMs: number;
  constructor(clock: Clock, leftMs: number) {
    this.#clock = clock;
    this.leftMs = leftMs;
  }
  /** Runs `wait` with a time limit of at most `mostMs`. */
  async spend<T>(mostMs: number, wait: (limitMs: number) => Promise<T>): Promise<T> {
    const limitMs = Math.max(1, Math.min(mostMs, this.leftMs));
    const startMs = this.#clock.monotonicMs();
    try {
      return await wait(limitMs);
    } finally {
      this.leftMs -= Math.min(limitMs, this.#clock.monotonicMs() - startMs);
    }
  }
}

class Candidate {
  readonly #options: LeaderElectionOptions;
  readonly #deps: ClientDependencies;
  /**
   * The renewal interval. Upstream renews every retry period, but each renewal is a write that every etcd member syncs
   * to disk, and a third of the default lease duration still leaves time for four attempts.
   */
  readonly #renewMs: number;
  /** The last record that was read or written, or undefined before the first response. */
  #seen: Observation | undefined;
  /** The Lease as this process last wrote it. If undefined, it must be read before the next write. */
  #held: Lease | undefined;
  lost = false;
  constructor(options: LeaderElectionOptions, deps: ClientDependencies) {
    this.#options = options;
    this.#deps = deps;
    const { leaseDurationMs, renewDeadlineMs, retryPeriodMs } = options;
    this.#renewMs = Math.max(retryPeriodMs, Math.min(leaseDurationMs / 3, renewDeadlineMs / 2));
  }

  get hasSeenLease(): boolean {
    return this.#seen !== undefined;
  }

  /** true when this process now holds the Lease. */
  async tryAcquire(
    signal: AbortSignal,
    allowance = new Allowance(this.#deps.clock, this.#options.renewDeadlineMs),
  ): Promise<boolean> {
    const { client, lease: key, renewDeadlineMs } = this.#options;
    const call = <T>(
      send: (options: { readonly signal: AbortSignal; readonly deadlineMs: number }) => Promise<T>,
    ): Promise<T> => allowance.spend(Math.max(1000, renewDeadlineMs / 2), (deadlineMs) => send({ signal, deadlineMs }));
    try {
      const current =
        this.#held ?? (await call((options) => client.get(leases, key, options)).catch(ignoreCodes('notFound')));
      if (current === undefined) {
        const metadata = { namespace: key.namespace, name: key.name };
        const lease: Lease = {
          apiVersion: 'coordination.k8s.io/v1',
          kind: 'Lease',
          metadata,
          spec: this.#record(undefined),
        };
        this.#held = await call((options) => client.create(leases, lease, options));
      } else {
        if (!this.#mayTake(current)) return false;
        this.#held = await call((options) =>
          client.update(leases, { ...current, spec: this.#record(current.spec) }, options),
        );
      }
      this.#observe(this.#held);
      return true;
    } catch (err) {
      this.#held = undefined;
      if (!signal.aborted)
        this.#deps.logger.debug({ lease: key.name, cause: errorMessage(err) }, 'failed to acquire or renew lease');
      return false;
    }
  }

  /**
   * Renews until the signal aborts, until renewal failed for the renew deadline, or until another process holds the
   * Lease.
   */
  async keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.lost) {
      await sleep(this.#deps.clock, this.#renewMs, { signal }).catch(() => undefined);
      if (!signal.aborted) this.lost = !(await this.#renew(signal)) && !signal.aborted;
    }
  }

  /**
   * Always makes at least one attempt, even when it starts late: the Lease is still ours if no other candidate took it.
   */
  async #renew(signal: AbortSignal): Promise<boolean> {
    const { renewDeadlineMs, retryPeriodMs } = this.#options;
    // Give up at the same time after the last renewal as upstream does, which keeps the same safety margin.
    const allowance = new Allowance(this.#deps.clock, renewDeadlineMs + retryPeriodMs - this.#renewMs);
    while (!signal.aborted && allowance.leftMs > 0) {
      if (await this.tryAcquire(signal, allowance)) return true;
      if (![this.#options.identity, ''].includes(this.#seen?.holder ?? '')) return false;
      await allowance.spend(retryPeriodMs, (limitMs) =>
        sleep(this.#deps.clock, limitMs, { signal }).catch(() => undefined),
      );
    }
    return false;
  }

  async release(): Promise<void> {
    const { client, lease: key, identity } = this.#options;
    this.#held = undefined;
    try {
      // Read it again: if a user has changed its labels, an update of the cached version would conflict.
      const lease = await client.get(leases, key, { deadlineMs: releaseMaxMs });
      if (lease.spec.holderIdentity !== identity) return;
      const now = microTime(this.#deps.clock.nowMs());
      const free = { holderIdentity: '', leaseDurationSeconds: 1, renewTime: now, acquireTime: now };
      await client.update(leases, { ...lease, spec: { ...lease.spec, ...free } }, { deadlineMs: releaseMaxMs });
    } catch (err) {
      this.#deps.logger.debug({ cause: errorMessage(err) }, 'failed to release lease');
    }
  }

  #mayTake(current: Lease): boolean {
    this.#observe(current);
    const holder = current.spec.holderIdentity ?? '';
    if (holder === '' || holder === this.#options.identity) return true;
    const ageMs = this.#deps.clock.monotonicMs() - (this.#seen?.atMs ?? 0);
    return ageMs >= (current.spec.leaseDurationSeconds ?? this.#options.leaseDurationMs / 1000) * 1000;
  }

  #observe(lease: Lease): void {
    const record = JSON.stringify(lease.spec);
    if (record === this.#seen?.record) return;
    const holder = lease.spec.holderIdentity ?? '';
    if (holder !== '' && holder !== this.#seen?.holder) this.#options.onNewLeader?.(holder);
    this.#seen = { record, holder, atMs: this.#deps.clock.monotonicMs() };
  }

  #record(previous: LeaseSpec | undefined): LeaseSpec {
    const now = microTime(this.#deps.clock.nowMs());
    const own = previous?.holderIdentity === this.#options.identity;
    return {
      ...previous,
      holderIdentity: this.#options.identity,
      leaseDurationSeconds: Math.round(this.#options.leaseDurationMs / 1000),
      acquireTime: own ? (previous.acquireTime ?? now) : now,
      renewTime: now,
      leaseTransitions: (previous?.leaseTransitions ?? 0) + (own || previous === undefined ? 0 : 1),
    };
  }
}

/** Formats a MicroTime. */
export function microTime(ms: number): string {
  return new Date(ms).toISOString().replace('Z', '000Z');
}
