import { assert } from '../../base/assert.ts';
import { asSet, type ConfChangeRejection } from './configuration.ts';
import { RaftCore } from './core.ts';
import { leadConfiguration, ownStable, propose, proposeNextConfChange, transferLeader } from './step-leader.ts';
import { step } from './step.ts';
import {
  noMember,
  type ConfChange,
  type ConfChangeSet,
  type ConfState,
  type Entry,
  type EntryType,
  type HardState,
  type MemberId,
  type MemberProgress,
  type Message,
  type Persist,
  type RaftOptions,
  type RaftStatus,
  type Ready,
  type RestoredState,
  type Role,
} from './types.ts';

const responses: ReadonlySet<Message['type']> = new Set<Message['type']>([
  'appendResponse',
  'heartbeatResponse',
  'voteResponse',
  'preVoteResponse',
]);
/** Limit for the bytes of committed entries in one Ready; the rest follow in the next. */
const applyBytesMax = 4 * 1024 * 1024;

/**
 * Raft as a state machine: `tick`, `step` and the requests change it, and `ready` returns the work that follows. It has
 * no clock, no I/O and no promises.
 *
 *   loop: ready = raft.ready()
 *         send ready.messages, answer ready.readStates
 *         write ready.persist and sync; then raft.persisted(it) and send what that returns
 *         apply ready.committed: for a confChange raft.applyConfChange(it); then raft.applied(last index), before
 *         anything else is asked
 *
 * A caller that applies entries later than it gets them drops those up to `appliedIndex` when a snapshot has arrived.
 * The disk may lag: until `persisted` is called, further Readies have no `persist`, and everything else continues.
 */
export class Raft {
  readonly #core: RaftCore;
  #handedHardState: HardState;
  #handedApply: number;
  /** The commit index that this member would know after a power cut. */
  #syncedCommit: number;
  /** The pending write, until it is confirmed. No other write is issued before then. */
  #outstanding: Persist | undefined;

  constructor(options: RaftOptions, restored: RestoredState) {
    this.#core = new RaftCore(options, restored);
    this.#handedHardState = { ...restored.hardState, commit: this.#core.log.committed };
    this.#handedApply = this.#core.log.applied;
    this.#syncedCommit = this.#core.log.committed;
  }

  // --- input

  /** Advances time by one tick, whose duration the caller chooses. */
  tick(): void {
    this.#core.ticks++;
    if (this.#core.role === 'leader') this.#tickLeader();
    else this.#tickFollower();
  }

  /**
   * The number of upcoming ticks that only advance counters, provided that nothing else is called: those of a follower
   * before its election timeout, and of a leader without followers. The caller may sleep instead of ticking, and must
   * report the ticks with `idle` before any other call.
   */
  get idleTicks(): number {
    const { role, progress, conf, options, electionElapsed, electionTimeout, heartbeatElapsed } = this.#core;
    if (role !== 'leader') return Math.max(0, electionTimeout - electionElapsed - 1);
    const quorumCheck = options.electionTicks - electionElapsed;
    const heartbeat = progress.size === 1 && !conf.isJoint ? quorumCheck : options.heartbeatTicks - heartbeatElapsed;
    return Math.max(0, Math.min(quorumCheck, heartbeat) - 1);
  }
  /** Advances time by `ticks`, at most `idleTicks`. Equals as many calls of `tick`. */
  idle(ticks: number): void {
    assert(ticks <= this.idleTicks, 'a tick was skipped in which something was due', { ticks, idle: this.idleTicks });
    const core = this.#core;
    core.ticks += ticks;
    core.electionElapsed += ticks;
    if (core.role !== 'leader') return;
    core.heartbeatElapsed += ticks;
  }

  step(message: Message): void {
    assert(message.to === this.#core.id, 'a message for another member', message.to);
    if (responses.has(message.type) && !this.#core.progress.has(message.from)) return;
    step(this.#core, message);
    const { unsavedSnapshot } = this.#core;
    if (unsavedSnapshot !== undefined) this.#handedApply = Math.max(this.#handedApply, unsavedSnapshot.index);
  }

  /**
   * Proposes an entry. Returns 'dropped' when no leader is known, the backlog is full, or another configuration change
   * is in progress. An accepted entry is not committed: a change of leader may still lose it. A confChange without data
   * leaves a joint configuration.
   */
  propose(data: Buffer, type: EntryType = 'normal'): 'accepted' | 'dropped' {
    const core = this.#core;
    if (core.role === 'leader') return propose(core, type, data) ? 'accepted' : 'dropped';
    if (core.role !== 'follower' || core.leader === noMember) return 'dropped';
    core.send({ type: 'propose', to: core.leader, entries: [{ term: 0, index: 0, type, data }] });
    return 'accepted';
  }

  /**
   * Requests a ReadState with this context. Returns 'dropped' without a leader. Messages may be lost, so the caller
   * retries after a timeout.
   */
  readIndex(context: string): 'accepted' | 'dropped' {
    const core = this.#core;
    if (core.role !== 'leader' && core.leader === noMember) return 'dropped';
    const { id } = core;
    step(core, {
      type: 'readIndex',
      from: id,
      to: id,
      term: 0,
      logTerm: 0,
      index: 0,
      commit: 0,
      entries: [],
      reject: false,
      rejectHint: 0,
      context,
    });
    return 'accepted';
  }

  /**
   * Transfers leadership. Only the leader can, and only to a voter that is not being removed. An accepted transfer may
   * still fail; it is abandoned after an election timeout.
   */
  transferLeader(to: MemberId): 'accepted' | 'refused' {
    return this.#core.role === 'leader' && transferLeader(this.#core, to) ? 'accepted' : 'refused';
  }

  /**
   * Campaigns after `ticks`, or immediately if it is 0, unless a leader appears first. Used for the first election of a
   * new cluster, and in single-member clusters.
   */
  hastenElection(ticks: number): void {
    const core = this.#core;
    if (core.role !== 'follower' || core.leader !== noMember || core.inLease) return;
    core.electionElapsed = Math.max(core.electionElapsed, core.electionTimeout - ticks);
    this.#campaignWhenDue();
  }

  /**
   * Reports that a member's process has definitely exited. If it was the leader and has missed a heartbeat, this member
   * forgets the leader, `hastenElection` takes effect, and the call returns true once.
   */
  reportGone(member: MemberId): boolean {
    const core = this.#core;
    if (core.role !== 'follower' || core.leader !== member || core.electionElapsed <= core.options.heartbeatTicks)
      return false;
    core.leader = noMember;
    return true;
  }

  /** Reports that a message to this member was certainly lost. */
  reportUnreachable(member: MemberId): void {
    const progress = this.#core.progress.get(member);
    if (progress?.state === 'replicate') progress.becomeProbe();
  }

  /** Reports that the snapshot stream to this member has ended. */
  reportSnapshot(member: MemberId, arrived: boolean): void {
    const progress = this.#core.progress.get(member);
    if (progress?.state !== 'snapshot') return;
    if (!arrived) progress.pendingSnapshot = 0;
    progress.becomeProbe();
    // Appends resume with its response to the snapshot, or with the response to the next heartbeat.
    progress.paused = true;
  }

  /** Returns the reason why `change` cannot be applied to the present configuration; undefined when it can. */
  checkConfChange(change: ConfChange | ConfChangeSet): ConfChangeRejection | undefined {
    const after = this.#core.conf.changed(asSet(change));
    return typeof after === 'string' ? after : undefined;
  }

  /**
   * Call this when a committed confChange entry is applied, with the decoded data, or with `leaveJoint` for an entry
   * without data. The application may reject an entry, for example based on `checkConfChange`, by not calling this; every
   * member must decide alike. Returns the new configuration.
   */
  applyConfChange(change: ConfChange | ConfChangeSet): ConfState {
    const core = this.#core;
    const after = core.conf.changed(asSet(change));
    assert(typeof after !== 'string', 'the configuration change cannot be applied', {
      after,
      change,
      conf: core.conf.state,
    });
    core.changeConfiguration(after);
    core.confAhead = true;
    if (core.role === 'leader') leadConfiguration(core, after);
    return after.state;
  }

  /**
   * Removes the log up to `index`, which must be applied. A member that is further behind gets a snapshot. The entries
   * after an in-flight snapshot are kept; otherwise, under load, the member would keep needing new snapshots.
   */
  compact(index: number): void {
    const { progress, log } = this.#core;
    let last = index;
    for (const { state, pendingSnapshot } of progress.values())
      if (state === 'snapshot') last = Math.min(last, pendingSnapshot);
    log.compact(last);
  }

  termOf(index: number): number | undefined {
    return this.#core.log.term(index);
  }

  // --- output

  /** Returns true when `ready` has work. `announceCommit` as for `ready`. */
  hasReady(announceCommit = true): boolean {
    const core = this.#core;
    return (
      core.broadcastPending ||
      (announceCommit && core.commitUnannounced) ||
      core.outbox.length > 0 ||
      core.readStates.length > 0 ||
      (this.#outstanding === undefined && this.#needsPersist()) ||
      this.#handedApply < this.#lastApplicableIndex()
    );
  }

  /**
   * Returns the work to do now. With `mayPersist` false, because the caller's disk is busy, `persist` is left out. With
   * `announceCommit` false, no messages are made that only announce the commit index; the next append carries it.
   */
  ready(mayPersist = true, announceCommit = true): Ready {
    const core = this.#core;
    if (core.broadcastPending || (announceCommit && core.commitUnannounced)) core.broadcastAppend();
    const persist =
      mayPersist && this.#outstanding === undefined && this.#needsPersist() ? this.#takePersist() : undefined;
    // No entry may be applied on top of a snapshot that is not on disk yet.
    const committed =
      core.unsavedSnapshot !== undefined || this.#outstanding?.snapshot !== undefined
        ? []
        : core.log.toApply(this.#handedApply, applyBytesMax, this.#lastApplicableIndex());
    this.#handedApply = committed.at(-1)?.index ?? this.#handedApply;
    if (core.role === 'leader') core.releaseUncommitted(committed);
    const { outbox: messages, readStates } = core;
    core.outbox = [];
    core.readStates = [];
    return { messages, readStates, committed, ...(persist === undefined ? {} : { persist }) };
  }

  /** Reports that `persist` is on disk. Returns the messages that may be sent now. */
  persisted(persist: Persist): readonly Message[] {
    assert(persist === this.#outstanding, 'persisted another value than the outstanding one');
    this.#outstanding = undefined;
    const core = this.#core;
    if (persist.hardState !== undefined) this.#syncedCommit = persist.hardState.commit;
    const last = persist.entries.at(-1);
    if (last !== undefined) core.log.stableTo(last.index, last.term);
    for (const message of persist.messages) if (message.to === core.id) this.step(message);
    if (core.role === 'leader') ownStable(core);
    return persist.messages.filter((message) => message.to !== core.id);
  }

  applied(index: number): void {
    this.#core.log.appliedTo(index);
    this.#core.confAhead = false;
    this.#core.maybeLeaveJoint();
    proposeNextConfChange(this.#core);
  }

  /** True when the next Ready would announce the commit index to the followers. */
  get hasUnannouncedCommit(): boolean {
    return this.#core.commitUnannounced;
  }

  // Callers read these for every request, so they do not allocate as `status` does.
  get term(): number {
    return this.#core.term;
  }
  get leader(): MemberId {
    return this.#core.leader;
  }
  get role(): Role {
    return this.#core.role;
  }
  get firstIndex(): number {
    return this.#core.log.firstIndex;
  }
  /**
   * The last entry that was applied or is part of a snapshot from the leader. Committed entries up to it that the caller
   * has not applied yet must be dropped.
   */
  get appliedIndex(): number {
    return this.#core.log.applied;
  }
  /** The last entries of the log, at most `count`. */
  tail(count: number): readonly Entry[] {
    const { log } = this.#core;
    const first = Math.max(log.firstIndex, log.lastIndex + 1 - count);
    return first > log.lastIndex ? [] : log.slice(first, log.lastIndex + 1);
  }
  status(): RaftStatus {
    const { id, role, term, vote, leader, transferee, log } = this.#core;
    return {
      id,
      role,
      term,
      vote,
      leader,
      transferee,
      commit: log.committed,
      applied: log.applied,
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
    };
  }

  configuration(): ConfState {
    return this.#core.conf.state;
  }

  /** Returns the leader's view of each member. */
  describeProgress(): readonly MemberProgress[] {
    const core = this.#core;
    return [...core.progress].map(([member, progress]) => ({
      member,
      match: progress.match,
      next: progress.next,
      state: progress.state,
      paused: progress.paused,
      inflight: progress.inflights.count,
      inflightBytes: progress.inflights.bytes,
      recentActive: member === core.id || progress.recentActive,
      isLearner: !core.conf.isElector(member),
    }));
  }

  // --- internals

  #tickFollower(): void {
    this.#core.electionElapsed++;
    this.#campaignWhenDue();
  }
  #campaignWhenDue(): void {
    const core = this.#core;
    if (core.electionElapsed < core.electionTimeout || !core.promotable) return;
    core.electionElapsed = 0;
    core.campaign(core.options.preVote ? 'preVote' : 'vote');
  }

  #tickLeader(): void {
    const core = this.#core;
    core.heartbeatElapsed++;
    core.electionElapsed++;
    if (core.electionElapsed >= core.options.electionTicks) {
      core.electionElapsed = 0;
      core.transferee = noMember;
      core.failedQuorumChecks = core.checkQuorumActive() ? 0 : core.failedQuorumChecks + 1;
      if (core.options.checkQuorum && core.failedQuorumChecks >= (core.options.quorumPatience ?? 1)) {
        core.becomeFollower(core.term, noMember);
        return;
      }
    }
    if (core.heartbeatElapsed >= core.options.heartbeatTicks) {
      core.heartbeatElapsed = 0;
      // The context of the newest read repeats a round whose messages were lost.
      core.broadcastHeartbeat(core.reads.lastContext);
      // It may have been postponed by a leadership transfer.
      core.maybeLeaveJoint();
    }
  }

  #hardState(): HardState {
    return { term: this.#core.term, vote: this.#core.vote, commit: this.#core.log.committed };
  }

  /**
   * Returns the index of the first configuration change whose commit is not on disk yet. It must not take effect
   * before that, or a restart would bring back members that may no longer exist.
   */
  #unsyncedConfChange(): number | undefined {
    const { log } = this.#core;
    return log.firstConfChange(this.#syncedCommit + 1, log.committed + 1);
  }

  #lastApplicableIndex(): number {
    const { committed, stable } = this.#core.log;
    return Math.min(committed, stable, (this.#unsyncedConfChange() ?? Infinity) - 1);
  }

  #needsPersist(): boolean {
    const { term, vote, log, outboxAfterPersist, unsavedSnapshot } = this.#core;
    return (
      outboxAfterPersist.length > 0 ||
      log.stable < log.lastIndex ||
      unsavedSnapshot !== undefined ||
      term !== this.#handedHardState.term ||
      vote !== this.#handedHardState.vote ||
      this.#unsyncedConfChange() !== undefined
    );
  }

  #takePersist(): Persist {
    const core = this.#core;
    const hardState = this.#hardState();
    const before = this.#handedHardState;
    const voted = hardState.term !== before.term || hardState.vote !== before.vote;
    const entries = core.log.unstable();
    const snapshot = core.unsavedSnapshot;
    const mustSync = voted || entries.length > 0 || snapshot !== undefined || this.#unsyncedConfChange() !== undefined;
    const written = voted || (mustSync && hardState.commit !== before.commit);
    const persist: Persist = {
      entries,
      messages: core.outboxAfterPersist,
      mustSync,
      ...(written ? { hardState } : {}),
      ...(snapshot === undefined ? {} : { snapshot }),
    };
    core.outboxAfterPersist = [];
    core.unsavedSnapshot = undefined;
    if (written) this.#handedHardState = hardState;
    this.#outstanding = persist;
    return persist;
  }
}
