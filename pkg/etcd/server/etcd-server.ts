import { assert } from '../../base/assert.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import type { Logger } from '../../base/log.ts';
import type { InternalRaftRequest, ResponseHeader } from '../../generated/grpc/etcd.ts';
import { Raft } from '../raft/raft.ts';
import {
  noMember,
  type Entry,
  type Message,
  type RaftStatus,
  type ReadState,
  type SnapshotMark,
} from '../raft/types.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import { WatchHub } from '../mvcc/watch-hub.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import type { SnapshotDirectory } from '../snapshot/snapshot-directory.ts';
import type { Caller, ReplicatedRules, Sessions } from './access-rules.ts';
import type { OpenedDisk } from './disk.ts';
import { EtcdError } from '../wire/errors.ts';
import { decodeMemberChange, encodeMemberChange, encodeMemberChanges } from './member-change.ts';
import type { MembershipAt } from './membership-file.ts';
import { keepLeases } from './lease-upkeep.ts';
import { LinearizableReads } from './linearizable-reads.ts';
import { Membership, type InitialMembers, type MemberChange } from '../snapshot/membership.ts';
import { checkNow, checkRequestAccess, systemCaller } from './permissions.ts';
import { Proposals } from './proposals.ts';
import { RaftNode, type NodeListener, type MessageTransport } from './raft-node.ts';
import { Removal } from './removal.ts';
import type { RequestIds } from './request-id.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { applyRequest, type Applied, type ReplicatedState } from './state-machine.ts';
import { captureState, restoreState } from './state-snapshot.ts';

export interface ServerLimits {
  /** The minimum number of entries between snapshots. */
  readonly snapshotCount: number;
  /**
   * The number of applied entries to keep in memory, so that a member that is slightly behind needs no snapshot.
   */
  readonly catchUpEntries: number;
  readonly requestBytesMax: number;
  readonly txnOpsMax: number;
  /** Limit for the estimated size of a snapshot; beyond it the member raises NOSPACE. */
  readonly quotaBytes: number;
  /** The same for the estimated heap use of keys, versions and leases. Absent: no limit. */
  readonly heapQuotaBytes?: number;
}

export interface EtcdServerOptions {
  readonly memberId: bigint;
  readonly initialMembers: InitialMembers;
  readonly disk: OpenedDisk;
  readonly snapshots: SnapshotDirectory;
  readonly transport: MessageTransport;
  readonly ids: RequestIds;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly randomInt: (low: number, high: number) => number;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly preVote: boolean;
  readonly limits: ServerLimits;
  /** Creates the access rules of a new cluster. */
  readonly createRules: () => ReplicatedRules;
  /** Absent when this member issues no tokens. */
  readonly sessions?: Sessions;
  /** Rejects membership changes that could cause quorum loss. */
  readonly strictReconfigCheck: boolean;
  readonly learnersMax: number;
}

/**
 * The number of election timeouts for which a leader without responses from a majority stays leader, because its
 * followers may only be starved of CPU. Upstream also ends calls that require a leader after this time.
 */
const quorumPatience = 3;
/**
 * The interval at which the leader checks for expired leases. The clock may be one tick late, and upstream checks every
 * 500 ms.
 */
const leaseCheckMs = 300;

export interface ServerCounters {
  proposalsCommitted: number;
  proposalsApplied: number;
  proposalsFailed: number;
  leaderChanges: number;
  leasesExpired: number;
}

/** Listeners for the durations of disk operations, in seconds. */
export interface DurationListeners {
  onSync: (seconds: number) => void;
  onSnapshot: (seconds: number) => void;
}

/**
 * One member: the replicated state and the log that it is built from. `propose` changes the state, and reads call
 * `linearize` first.
 */
export class EtcdServer implements NodeListener {
  readonly options: EtcdServerOptions;
  readonly state: ReplicatedState;
  readonly hub: WatchHub;
  readonly node: RaftNode;
  readonly removal: Removal;
  readonly counters: ServerCounters = {
    proposalsCommitted: 0,
    proposalsApplied: 0,
    proposalsFailed: 0,
    leaderChanges: 0,
    leasesExpired: 0,
  };
  readonly durations: DurationListeners = { onSync: () => undefined, onSnapshot: () => undefined };
  /** Called after an entry has added a version or a lease, whichever member proposed it. */
  onGrowth: () => void = () => undefined;
  #onMembership: (membership: MembershipAt) => void = () => undefined;
  /** The ids in response headers, as text, because converting a bigint is slow. */
  readonly #ids: Required<Pick<ResponseHeader, 'cluster_id' | 'member_id'>>;
  readonly #proposals: Proposals;
  readonly #reads: LinearizableReads;
  #appliedIndex: number;
  #appliedTerm: number;
  readonly #schedule: SnapshotSchedule;
  #snapshotting: Promise<void> | undefined;
  #catchUpScheduled = false;
  #expiryTimer: Timer | undefined;
  #lastLeader: bigint = noMember;
  #stopped = false;

  constructor(options: EtcdServerOptions) {
    this.options = options;
    const { clock, disk, ids, memberId, tickMs, electionTicks } = options;
    const store = new Store((revision, versions) => this.hub.commit(revision, versions));
    this.hub = new WatchHub(store);
    // A lease must not be shorter than an election, or it could expire before a new leader can renew it.
    const lessor = new Lessor(Math.ceil((3 * electionTicks * tickMs) / 2 / 1000));
    this.state = {
      store,
      lessor,
      membership: new Membership(options.initialMembers.clusterId),
      alarms: new Set(),
      auth: options.createRules(),
    };
    this.#ids = { cluster_id: this.state.membership.clusterId.toString(), member_id: memberId.toString() };
    this.removal = new Removal({ memberId, membership: this.state.membership, clock, logger: options.logger });
    // Otherwise the first entries of the log add the initial members.
    if (disk.restored.snapshot.conf.voters.length > 0) this.state.membership.restore(options.initialMembers.members);
    if (disk.state !== undefined) this.#restoreState(disk.state);
    this.#appliedIndex = disk.restored.snapshot.index;
    this.#appliedTerm = disk.restored.snapshot.term;
    this.#schedule = new SnapshotSchedule(options.limits, this.#appliedIndex);
    const raft = new Raft(
      {
        id: memberId,
        electionTicks,
        heartbeatTicks: options.heartbeatTicks,
        messageBytesMax: 1024 * 1024,
        inflightMessagesMax: 256,
        inflightBytesMax: 32 * 1024 * 1024,
        uncommittedBytesMax: 64 * 1024 * 1024,
        preVote: options.preVote,
        checkQuorum: true,
        quorumPatience,
        randomInt: options.randomInt,
      },
      disk.restored,
    );
    this.node = new RaftNode({
      raft,
      wal: disk.wal,
      transport: options.transport,
      listener: this,
      clock,
      tickMs,
      onSync: (seconds) => this.durations.onSync(seconds),
    });
    const timeoutMs = 5000 + 2 * electionTicks * tickMs;
    this.#proposals = new Proposals({
      clock,
      ids,
      timeoutMs,
      requestBytesMax: options.limits.requestBytesMax,
      propose: (bytes, type) => (this.node.propose(bytes, type) === 'accepted' ? this.node.raft.term : undefined),
    });
    this.#reads = new LinearizableReads({
      clock,
      timeoutMs,
      requestReadIndex: (context) => this.node.readIndex(context) === 'accepted',
      nextContext: () => ids.next().toString(36),
      appliedIndex: () => this.#appliedIndex,
    });
  }

  start(): void {
    this.#updateTransport();
    this.node.start();
    this.#expireLater();
  }
  /**
   * Resolves when a started member has applied the committed entries on its disk. Before that, clients would see old
   * data, and the permissions of that time.
   */
  async replayLog(): Promise<void> {
    await this.#reads.waitForIndex(this.status.commit);
    const isOnlyVoter = this.state.membership.voters().every(({ id }) => id === this.memberId);
    if (!isOnlyVoter || this.state.membership.size === 0) return;
    // The rest of the log may have been acknowledged just before a crash. An election commits it.
    this.node.hastenElection(0);
    await this.#reads.waitForIndex(this.options.disk.restored.entries.at(-1)?.index ?? 0);
  }
  /** Calls `listener` now, and after each change of the members or their names. */
  followMembership(listener: (membership: MembershipAt) => void): void {
    this.#onMembership = listener;
    this.#reportMembership();
  }
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#expiryTimer?.cancel();
    this.#proposals.stop();
    this.#reads.stop();
    this.removal.stop();
    await this.#snapshotting;
    await this.node.stop();
    await this.options.disk.wal.close();
  }

  // --- for the RPC layer

  get memberId(): bigint {
    return this.options.memberId;
  }
  get status(): RaftStatus {
    return this.node.status;
  }
  get isLeader(): boolean {
    return this.node.raft.role === 'leader';
  }
  get isLearner(): boolean {
    return this.state.membership.get(this.memberId)?.isLearner === true;
  }
  get appliedIndex(): number {
    return this.#appliedIndex;
  }
  get pendingProposals(): number {
    return this.#proposals.count;
  }
  header(revision?: number): ResponseHeader {
    return {
      cluster_id: this.#ids.cluster_id,
      member_id: this.#ids.member_id,
      revision: revision ?? this.state.store.revision,
      raft_term: this.node.raft.term,
    };
  }
  /** Proposes a request of the member itself, with all permissions. Requests of clients must use `proposeFor`. */
  propose(request: InternalRaftRequest): Promise<Applied> {
    return this.proposeFor(systemCaller(this.state.auth), request);
  }
  /**
   * Proposes a request that only this member may make while it is the leader: it is never forwarded to a later leader.
   */
  async proposeAsLeader(request: InternalRaftRequest): Promise<Applied> {
    if (!this.isLeader) throw new EtcdError('notLeader');
    return this.proposeFor(systemCaller(this.state.auth), request, 'once');
  }
  /** Proposes a request and resolves when it is applied here. Rejects with an EtcdError, or AuthError before proposing. */
  async proposeFor(
    caller: Caller,
    request: InternalRaftRequest,
    offer: 'untilTaken' | 'once' = 'untilTaken',
  ): Promise<Applied> {
    try {
      const header = this.state.auth.enabled ? { username: caller.username, auth_revision: caller.revision } : {};
      await checkNow(this, (guarded) => checkRequestAccess(guarded, { ...request, header }));
      const result = await this.#proposals.propose(Object.assign({}, request, { header }), offer);
      return { ...result, header: this.header(Number(result.header?.revision ?? 0)) };
    } catch (cause) {
      this.counters.proposalsFailed++;
      throw cause;
    }
  }
  /**
   * Proposes a membership change and resolves when it is applied on this member. Rejects with an EtcdError when the
   * change is not valid now or when it is applied.
   */
  async proposeMemberChange(change: MemberChange): Promise<void> {
    this.state.membership.check(change);
    await this.#proposals.proposeChange((id) => encodeMemberChange(change, id));
  }
  /**
   * Proposes several changes at once, through a joint configuration. Returns 'dropped' without a leader. The member
   * list shows whether they were applied.
   */
  proposeMemberChanges(changes: readonly MemberChange[]): 'accepted' | 'dropped' {
    return this.node.propose(encodeMemberChanges(changes, 'auto'), 'confChange');
  }
  /** Resolves when the state of this member includes everything that was acknowledged before the call. */
  linearize(): Promise<void> {
    return this.#reads.wait();
  }
  /** The number of rounds of linearizable reads without a response: all, and those without a leader. */
  get unansweredReads(): { readonly slow: number; readonly failed: number } {
    return this.#reads;
  }
  /** Lets watchers that are behind catch up, in slices that yield to the event loop. */
  scheduleCatchUp(): void {
    if (this.#catchUpScheduled || this.#stopped) return;
    this.#catchUpScheduled = true;
    setImmediate(() => {
      this.#catchUpScheduled = false;
      if (this.hub.catchUp()) this.scheduleCatchUp();
    });
  }
  captureState(): MemberState {
    const mark = { index: this.#appliedIndex, term: this.#appliedTerm, conf: this.node.raft.configuration() };
    return captureState(this.state, mark);
  }

  // --- NodeListener

  /** Handles a message of another member. The file of a snapshot must exist; it is removed when Raft ignores it. */
  receive(message: Message): void {
    this.node.receive(message);
    const { snapshot } = message;
    if (snapshot !== undefined && snapshot.index > this.status.commit) this.options.snapshots.discard(snapshot);
  }
  apply(entry: Entry): void {
    assert(entry.index === this.#appliedIndex + 1, 'entries apply in order', {
      index: entry.index,
      applied: this.#appliedIndex,
    });
    const newTerm = entry.term > this.#appliedTerm;
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    this.counters.proposalsCommitted++;
    if (entry.type === 'confChange') this.#applyMemberChange(entry.data);
    else if (entry.data.length > 0) this.#applyRequest(this.#proposals.requestIn(entry.data));
    this.counters.proposalsApplied++;
    if (newTerm) this.#proposals.termReached(entry.term);
    this.#reads.applied();
    const compactTo = this.#schedule.applied(entry);
    if (compactTo >= this.node.raft.firstIndex) this.node.raft.compact(compactTo);
    if (this.#schedule.isDue(this.state.store)) this.#startSnapshot();
  }
  restore(mark: SnapshotMark): void {
    const state = this.options.snapshots.load(mark);
    this.options.logger.info(
      { index: mark.index, revision: state.store.revision },
      'restored a snapshot from the leader',
    );
    this.#restoreState(state);
    this.#appliedIndex = mark.index;
    this.#appliedTerm = mark.term;
    this.#schedule.saved(mark.index, this.state.store);
    this.#membersChanged();
    this.#purge();
    this.#reads.applied();
    this.scheduleCatchUp();
  }
  respondToRead(read: ReadState): void {
    this.#reads.onReadState(read);
  }
  stateChanged(status: RaftStatus): void {
    const { clock, logger } = this.options;
    const leads = status.role === 'leader';
    if (leads && !this.state.lessor.primary) this.state.lessor.promote(clock.monotonicMs());
    if (!leads && this.state.lessor.primary) this.state.lessor.demote();
    if (status.leader !== this.#lastLeader) {
      this.#lastLeader = status.leader;
      if (status.leader !== noMember) this.counters.leaderChanges++;
      logger.info({ leader: status.leader.toString(16), term: status.term, role: status.role }, 'leader changed');
    }
    if (status.leader !== noMember) {
      this.#proposals.offerAgain();
      this.#reads.retryRound();
    }
  }

  // --- internals

  #applyRequest(request: InternalRaftRequest): void {
    const id = String(request.header?.ID ?? request.ID ?? 0);
    const { puts } = this.state.store.counts;
    this.#proposals.applied(
      id,
      applyRequest(this.state, request, this.options.clock.monotonicMs(), this.#appliedIndex, this.options.sessions),
    );
    if (this.state.store.counts.puts > puts || request.lease_grant !== undefined) this.onGrowth();
    if (request.cluster_member_attr_set !== undefined) this.#reportMembership();
  }
  /**
   * Applies all changes of an entry or, when one is not valid, none. All members decide alike, because their member
   * lists are equal at this entry.
   */
  #applyMemberChange(data: Buffer): void {
    const { requestId, changes, raft } = decodeMemberChange(data);
    const { membership, store } = this.state;
    const after = new Membership(membership.clusterId);
    after.restore(membership.list(), [...membership.removed]);
    try {
      for (const change of changes) {
        after.check(change);
        after.apply(change);
      }
    } catch (cause) {
      if (!(cause instanceof EtcdError)) throw cause;
      this.#proposals.applied(requestId.toString(), cause);
      return;
    }
    membership.restore(after.list(), [...after.removed]);
    this.node.applyConfChange(raft);
    const named = changes.map(
      (change) => `${change.kind} ${(change.kind === 'add' ? change.member.id : change.id).toString(16)}`,
    );
    this.options.logger.info(
      { changes: named, members: membership.list().map((member) => member.id.toString(16)) },
      'members changed',
    );
    this.#membersChanged();
    this.#proposals.applied(requestId.toString(), { header: { revision: store.revision } });
  }
  #membersChanged(): void {
    this.#updateTransport();
    this.#reportMembership();
    this.removal.membersChanged();
  }
  #reportMembership(): void {
    const { membership } = this.state;
    this.#onMembership({ index: this.#appliedIndex, members: membership.list(), removed: [...membership.removed] });
  }
  #updateTransport(): void {
    const { membership } = this.state;
    this.options.transport.setPeers(
      membership.list().filter((member) => member.id !== this.memberId),
      membership.removed,
    );
  }
  #restoreState(state: MemberState): void {
    const { store, lessor, auth } = this.state;
    const seen = store.revision;
    // User changes that this member missed may have invalidated any session.
    if (state.auth?.revision !== auth.revision) this.options.sessions?.closedAll();
    restoreState(this.state, state);
    this.hub.jumped(seen);
    if (lessor.primary) lessor.promote(this.options.clock.monotonicMs());
  }
  #startSnapshot(): void {
    if (this.#snapshotting !== undefined || this.#stopped) return;
    const state = this.captureState();
    this.#schedule.saved(state.mark.index, this.state.store);
    this.#snapshotting = this.#snapshot(state)
      .catch((err: unknown) =>
        this.options.logger.error({ err }, 'failed to take a snapshot; the log grows until the next one'),
      )
      .finally(() => {
        this.#snapshotting = undefined;
      });
  }
  async #snapshot(state: MemberState): Promise<void> {
    const { snapshots, logger } = this.options;
    const beganMs = this.options.clock.monotonicMs();
    await snapshots.save(state);
    this.durations.onSnapshot((this.options.clock.monotonicMs() - beganMs) / 1000);
    if (this.#stopped) return;
    await this.node.recordSnapshot(state.mark);
    this.#purge();
    logger.info({ index: state.mark.index, revision: state.store.revision }, 'snapshot taken');
  }
  #purge(): void {
    const { snapshots, disk } = this.options;
    disk.wal.purge(snapshots.purge(disk.wal.snapshots));
  }
  #expireLater(): void {
    this.#expiryTimer = relaxed(this.options.clock).after(leaseCheckMs, () => {
      if (this.isLeader)
        void keepLeases(this).finally(() => {
          if (!this.#stopped) this.#expireLater();
        });
      else this.#expireLater();
    });
  }
}
