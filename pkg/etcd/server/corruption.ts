import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { AlarmRequest } from '../../generated/grpc/etcd.ts';
import type { RestoredState } from '../raft/types.ts';
import { EtcdError } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';
import { hashUpTo, type KvHash } from './hash-kv.ts';
import type { Member } from '../snapshot/membership.ts';
import type { ReplicatedState } from './state-machine.ts';

/** The hash of another member's data at a requested revision. */
export interface PeerHash extends KvHash {
  readonly member: bigint;
  /** The current revision of its store. */
  readonly currentRevision: number;
}

/** Requests the hash of a member at a revision. Rejects when the member does not respond or cannot compute it. */
export type FetchHash = (member: Member, revision: number) => Promise<PeerHash>;

export class CorruptionError extends Error {
  override readonly name = 'CorruptionError';
  readonly code = 'inconsistent';
}

/** The parts of a member that the check uses. */
export type CheckedServer = Pick<EtcdServer, 'memberId' | 'isLeader' | 'appliedIndex' | 'linearize'> & {
  propose(request: { readonly alarm: AlarmRequest }): Promise<unknown>;
  readonly state: Pick<ReplicatedState, 'store' | 'membership' | 'alarms'>;
  readonly options: Pick<EtcdServer['options'], 'clock' | 'logger'> & {
    readonly disk: { readonly restored: Pick<RestoredState, 'hardState'> };
  };
};

export interface CorruptionCheckOptions {
  readonly server: CheckedServer;
  readonly fetchHash: FetchHash;
}

/**
 * Compares the data of the members. Members that applied the same log have equal data at the same revision. Otherwise
 * memory, disk or code has failed somewhere, and later writes cannot be trusted.
 */
export class CorruptionCheck {
  readonly #server: CheckedServer;
  readonly #fetchHash: FetchHash;
  constructor({ server, fetchHash }: CorruptionCheckOptions) {
    this.#server = server;
    this.#fetchHash = fetchHash;
  }

  /**
   * The check before a member serves clients. Rejects with CorruptionError when another member has different data.
   * Members that do not respond are ignored.
   */
  async initial({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, disk, logger } = this.#server.options;
    while (this.#server.appliedIndex < disk.restored.hardState.commit) await sleep(clock, 10, { signal });
    const own = await hashUpTo(this.#server.state.store, 0);
    const peers = await this.#peerHashes(own.revision);
    const different = peers.filter((peer) => peer.compactRevision === own.compactRevision && peer.hash !== own.hash);
    if (different.length > 0) {
      throw new CorruptionError(
        `${this.#server.memberId.toString(16)} found data inconsistency with peers: at revision ${own.revision} its hash is ${own.hash}, but ${different.map((peer) => `${peer.member.toString(16)} has ${peer.hash}`).join(', ')}; ` +
          'find out which member is wrong ("etcdctl endpoint hashkv"), remove it, and add it again with a new --data-dir',
      );
    }
    logger.info({ revision: own.revision, compared: peers.length }, 'initial corruption check passed');
  }

  /**
   * Compares all members at the current or at the last compacted revision and raises CORRUPT for those that differ.
   * Does nothing unless this member is the leader.
   */
  async compare(at: 'now' | 'compacted'): Promise<void> {
    if (!this.#server.isLeader) return;
    const { store } = this.#server.state;
    await this.#server.linearize();
    if (at === 'compacted' && store.compactRevision <= 0) return;
    const own = await hashUpTo(store, at === 'now' ? store.revision : store.compactRevision);
    const peers = await this.#peerHashes(own.revision);
    // After this, our store includes everything that the others had when they responded.
    await this.#server.linearize();
    if (!this.#server.isLeader) return;
    const comparable = peers.filter((peer) => peer.compactRevision === own.compactRevision);
    const suspects = new Set([
      ...this.#differing(own, comparable),
      ...peers
        .filter((peer) => peer.currentRevision > store.revision || peer.compactRevision > store.compactRevision)
        .map((peer) => peer.member),
    ]);
    for (const member of suspects) await this.#raise(member, own, peers);
  }

  /** Returns the members that differ from the majority or, without a majority, from this member. */
  #differing(own: KvHash, peers: readonly PeerHash[]): bigint[] {
    const all = [{ member: this.#server.memberId, hash: own.hash }, ...peers];
    const majority = Math.floor(this.#server.state.membership.list().length / 2) + 1;
    const agreed = all.find(({ hash }) => all.filter((one) => one.hash === hash).length >= majority)?.hash ?? own.hash;
    return all.filter(({ hash }) => hash !== agreed).map(({ member }) => member);
  }
  async #raise(member: bigint, own: KvHash, peers: readonly PeerHash[]): Promise<void> {
    const { logger } = this.#server.options;
    if (this.#server.state.alarms.has(`${member}/CORRUPT`)) return;
    logger.error(
      {
        member: member.toString(16),
        revision: own.revision,
        own: own.hash,
        others: peers.map((peer) => `${peer.member.toString(16)}: ${peer.hash} at ${peer.currentRevision}`),
      },
      'the members have different data; raising the CORRUPT alarm',
    );
    await this.#server.propose({ alarm: { action: 'ACTIVATE', alarm: 'CORRUPT', memberID: member.toString() } });
  }
  async #peerHashes(revision: number): Promise<PeerHash[]> {
    const { logger } = this.#server.options;
    const others = this.#server.state.membership.list().filter((member) => member.id !== this.#server.memberId);
    const responses = await Promise.all(
      others.map((member) =>
        this.#fetchHash(member, revision).catch((cause: unknown) => {
          logger.warn(
            { member: member.id.toString(16), revision, err: errorMessage(cause) },
            'skipping a member in the corruption check',
          );
          return undefined;
        }),
      ),
    );
    return responses.flatMap((response) => response ?? []);
  }
}

/** Compares the members at an interval until the signal aborts. An interval of 0 disables it. */
export async function runCorruptionChecks(
  check: CorruptionCheck,
  at: 'now' | 'compacted',
  intervalMs: number,
  clock: Clock,
  logger: EtcdServer['options']['logger'],
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  while (intervalMs > 0 && !signal.aborted) {
    await sleep(clock, intervalMs, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    await check.compare(at).catch((cause: unknown) => {
      if (!(cause instanceof EtcdError)) throw cause;
      logger.warn({ err: cause.message }, 'corruption check failed; retrying at the next interval');
    });
  }
}
