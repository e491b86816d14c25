import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import type { Membership } from '../snapshot/membership.ts';

/** How long a removed member keeps running, to respond to the request and to tell the others of the commit. */
const graceMs = 1000;

/** The reason to stop a member that was removed from its cluster. Its data cannot be used any more. */
export class RemovedError extends Error {
  override readonly name = 'RemovedError';
  readonly code = 'removed';
}

export interface RemovalOptions {
  readonly memberId: bigint;
  readonly membership: Membership;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Decides when a removed member stops.
 *
 * The others count a member until they know that its removal is committed. If at least two voters remain, they are a
 * majority without it. A single remaining voter is not, so the removed member runs until that voter rejects it.
 */
export class Removal {
  readonly #options: RemovalOptions;
  #reject: (cause: RemovedError) => void = () => undefined;
  #isLeaving = false;
  #isStopped = false;
  /** Rejects with RemovedError when this member must stop. */
  readonly done: Promise<never>;

  constructor(options: RemovalOptions) {
    this.#options = options;
    this.done = new Promise<never>((_, reject) => {
      this.#reject = reject;
    });
    this.done.catch(() => undefined);
  }

  /** Returns true when this member must tell `peer` that it was removed. Only a voter knows that it is not needed. */
  rejects(peer: bigint): boolean {
    const { membership, memberId } = this.#options;
    return membership.isRemoved(peer) && membership.get(memberId)?.isLearner === false;
  }

  /** Handles the rejection by another member. This one may never receive the entry that removes it. */
  reportedBy(peer: bigint): void {
    this.#leaveSoon(`reported by member ${peer.toString(16)}`);
  }

  /** Call this when the member list has changed. */
  membersChanged(): void {
    const { membership, memberId, logger } = this.#options;
    if (!membership.isRemoved(memberId)) return;
    if (membership.voters().length > 1) this.#leaveSoon('its removal was committed');
    else logger.info({}, 'this member was removed, and stops when the remaining voter confirms that');
  }

  stop(): void {
    this.#isStopped = true;
  }

  #leaveSoon(reason: string): void {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    const { clock, logger, memberId } = this.#options;
    clock.after(graceMs, () => {
      if (this.#isStopped) return;
      logger.error({ member: memberId.toString(16), reason }, 'this member has been removed from the cluster');
      this.#reject(
        new RemovedError(
          `the member has been permanently removed from the cluster (${reason}); start a new one with a new --data-dir after "member add"`,
        ),
      );
    });
  }
}
