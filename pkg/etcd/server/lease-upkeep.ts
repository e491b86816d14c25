import type { Clock } from '../../base/clock.ts';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import type { Lessor } from '../lease/lessor.ts';
import { EtcdError } from '../wire/errors.ts';

/** The parts of a member that lease upkeep uses. */
export interface LeaseOwner {
  readonly isLeader: boolean;
  readonly state: { readonly lessor: Lessor };
  readonly options: { readonly clock: Clock };
  readonly counters: { leasesExpired: number };
  proposeAsLeader(request: InternalRaftRequest): Promise<unknown>;
}

/** Limits for one round. */
const expiredMax = 1000;
const checkpointsMax = 1000;

/**
 * Revokes expired leases and records checkpoints of the remaining time of long ones. Only the leader does so, and the
 * requests are never forwarded to a later leader, which has restarted every lease and may have renewed it.
 */
export async function keepLeases(server: LeaseOwner): Promise<void> {
  if (!server.isLeader) return;
  const nowMs = server.options.clock.monotonicMs();
  const { lessor } = server.state;
  const expired = lessor.expired(nowMs, expiredMax).map(async (id) => {
    await attempt(
      server.proposeAsLeader({ lease_revoke: { ID: id.toString() } }).then(() => {
        server.counters.leasesExpired++;
      }),
    );
  });
  const due = lessor.dueCheckpoints(nowMs, checkpointsMax);
  if (due.length > 0) {
    const checkpoints = due.map(({ id, remainingTtl }) => ({
      ID: id.toString(),
      ...(remainingTtl === 0 ? {} : { remaining_TTL: remainingTtl }),
    }));
    await attempt(server.proposeAsLeader({ lease_checkpoint: { checkpoints } }).then(() => undefined));
  }
  await Promise.all(expired);
}

/**
 * Ignores rejected proposals: either the lease is already revoked, or this member is no longer the leader and the next
 * one takes over.
 */
async function attempt(proposal: Promise<void>): Promise<void> {
  try {
    await proposal;
  } catch (cause) {
    if (!(cause instanceof EtcdError)) throw cause;
  }
}
