import { assert, must } from '../../base/assert.ts';
import { Configuration } from './configuration.ts';
import { Inflights } from './inflights.ts';
import { RaftLog } from './log.ts';
import { Progress } from './progress.ts';
import { ReadOnlyQueue } from './read-only.ts';
import {
  noMember,
  type Entry,
  type EntryType,
  type MemberId,
  type Message,
  type MessageType,
  type RaftOptions,
  type ReadState,
  type RestoredState,
  type Role,
  type SnapshotMark,
} from './types.ts';

export type OutgoingMessage = { readonly type: MessageType; readonly to: MemberId } & Partial<
  Omit<Message, 'type' | 'to' | 'from'>
>;

const empty = Buffer.alloc(0);
const noEntries: readonly Entry[] = [];
/**
 * The context of messages that need no response, because it would tell the leader nothing new: an append that only
 * carries the commit index to a member whose log is known to match, and a heartbeat to an up-to-date member that has
 * responded since the last quorum check.
 */
export const noResponseContext = 'news';
/** Context of vote requests after timeoutNow, which are granted in spite of the present leader's lease. */
export const transferContext = 'transfer';
/** Prefix of the context of a retiring leader's heartbeat; the commit index that it carries follows. */
const commitPrefix = 'commit:';

/**
 * Messages that are sent only after the state that they report is on disk. This includes vote requests: they report the
 * last entry of the candidate's log and imply that it campaigns only once in this term. If a crash undid either, late
 * responses could elect it with a different log.
 */
const sentAfterPersist: ReadonlySet<MessageType> = new Set<MessageType>([
  'appendResponse',
  'vote',
  'voteResponse',
  'preVoteResponse',
]);

/** The state of one member and the transitions that all roles share. step.ts decides which of them a message causes. */
export class RaftCore {
  readonly options: RaftOptions;
  readonly id: MemberId;
  readonly log: RaftLog;
  term: number;
  vote: MemberId;
  leader: MemberId = noMember;
  role: Role = 'follower';
  conf: Configuration;
  progress = new Map<MemberId, Progress>();
  votes = new Map<MemberId, boolean>();
  electionElapsed = 0;
  heartbeatElapsed = 0;
  electionTimeout = 0;
  /** Ticks since this member started, and since it became leader. */
  ticks = 0;
  /** Consecutive quorum checks without responses from a majority. */
  failedQuorumChecks = 0;
  transferee: MemberId = noMember;
  /** Index of the last configuration change in the log. No other may be proposed before it is applied. */
  pendingConfIndex = 0;
  /** A forwarded configuration change that waits until this leader has applied the previous one. */
  nextConfChange: Buffer | undefined;
  /**
   * A configuration change is applied but `applied` does not include its entry yet, so no snapshot can be sent now:
   * index and configuration would not match.
   */
  confAhead = false;
  uncommittedBytes = 0;
  readonly reads = new ReadOnlyQueue();
  /** Reads that arrived before this leader committed an entry of its own term. */
  earlyReads: Message[] = [];
  readStates: ReadState[] = [];
  outbox: Message[] = [];
  outboxAfterPersist: Message[] = [];
  broadcastPending = false;
  /** The commit index has advanced since it was last sent to the followers. */
  commitUnannounced = false;
  /**
   * A removed leader keeps leading, without a vote, until a majority knows that this index (its removal) is committed.
   * Otherwise the others might need its vote to elect a leader, and never get one.
   */
  retireAt = 0;
  /** A snapshot from the leader that is not on the disk yet. */
  unsavedSnapshot: SnapshotMark | undefined;

  constructor(options: RaftOptions, restored: RestoredState) {
    this.options = options;
    this.id = options.id;
    this.log = new RaftLog(restored.snapshot, restored.entries);
    this.log.commitTo(Math.max(Math.min(restored.hardState.commit, this.log.lastIndex), provenCommit(this.log)));
    this.term = restored.hardState.term;
    this.vote = restored.hardState.vote;
    this.conf = new Configuration(restored.snapshot.conf);
    this.resetProgress();
    this.drawElectionTimeout();
  }

  send(outgoing: OutgoingMessage): void {
    const forwarded = outgoing.type === 'propose' || outgoing.type === 'readIndex';
    const message: Message = {
      type: outgoing.type,
      from: this.id,
      to: outgoing.to,
      term: outgoing.term ?? (forwarded ? 0 : this.term),
      logTerm: outgoing.logTerm ?? 0,
      index: outgoing.index ?? 0,
      commit: outgoing.commit ?? 0,
      entries: outgoing.entries ?? noEntries,
      reject: outgoing.reject ?? false,
      rejectHint: outgoing.rejectHint ?? 0,
      context: outgoing.context ?? '',
      ...(outgoing.snapshot === undefined ? {} : { snapshot: outgoing.snapshot }),
    };
    if (sentAfterPersist.has(message.type)) this.outboxAfterPersist.push(message);
    else this.outbox.push(message);
  }

  // --- roles

  private reset(term: number): void {
    if (term !== this.term) {
      assert(term > this.term, 'the term would decrease', { term, own: this.term });
      this.term = term;
      this.vote = noMember;
    }
    this.leader = noMember;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.failedQuorumChecks = 0;
    this.transferee = noMember;
    this.retireAt = 0;
    this.pendingConfIndex = 0;
    this.nextConfChange = undefined;
    this.uncommittedBytes = 0;
    this.broadcastPending = false;
    this.commitUnannounced = false;
    this.votes = new Map();
    this.earlyReads = [];
    this.reads.clear();
    this.drawElectionTimeout();
    this.resetProgress();
  }

  private resetProgress(): void {
    this.progress = new Map(this.conf.members.map((member) => [member, this.newProgress()]));
    const own = this.progress.get(this.id);
    if (own !== undefined) own.match = this.log.stable;
  }

  private newProgress(): Progress {
    return new Progress(
      this.log.lastIndex + 1,
      new Inflights(this.options.inflightMessagesMax, this.options.inflightBytesMax),
    );
  }

  private drawElectionTimeout(): void {
    this.electionTimeout = this.options.randomInt(this.options.electionTicks, 2 * this.options.electionTicks);
  }

  becomeFollower(term: number, leader: MemberId): void {
    this.reset(term);
    this.leader = leader;
    this.role = 'follower';
  }

  becomePreCandidate(): void {
    assert(this.role !== 'leader', 'a leader must not campaign');
    this.votes = new Map();
    this.role = 'preCandidate';
    this.leader = noMember;
    this.electionElapsed = 0;
    this.drawElectionTimeout();
  }

  becomeCandidate(): void {
    assert(this.role !== 'leader', 'a leader must not campaign');
    this.reset(this.term + 1);
    this.vote = this.id;
    this.role = 'candidate';
  }

  becomeLeader(): void {
    assert(this.role === 'candidate', 'only a candidate becomes leader');
    this.reset(this.term);
    this.leader = this.id;
    this.role = 'leader';
    const own = must(this.progress.get(this.id), 'a leader is a member');
    own.becomeReplicate();
    own.recentActive = true;
    // The uncommitted entries may include a configuration change; wait until all of them are applied.
    this.pendingConfIndex = this.log.lastIndex;
    this.appendOwn('normal', empty);
  }

  campaign(kind: 'preVote' | 'vote' | 'transfer'): void {
    if (kind === 'preVote') this.becomePreCandidate();
    else this.becomeCandidate();
    const type = kind === 'preVote' ? 'preVote' : 'vote';
    const term = kind === 'preVote' ? this.term + 1 : this.term;
    for (const to of this.conf.electors) {
      // Our own vote, which counts once it is on disk.
      if (to === this.id) this.send({ type: type === 'vote' ? 'voteResponse' : 'preVoteResponse', to, term });
      else
        this.send({
          type,
          to,
          term,
          index: this.log.lastIndex,
          logTerm: this.log.lastTerm,
          context: kind === 'transfer' ? transferContext : '',
        });
    }
  }

  /**
   * Returns true when our vote in the message's term is unused or was given to the same candidate. A pre-vote uses no
   * vote.
   */
  canVoteFor(message: Message): boolean {
    return (
      this.vote === message.from ||
      (this.vote === noMember && this.leader === noMember) ||
      (message.type === 'preVote' && message.term > this.term)
    );
  }

  /** True while vote requests must be ignored, because there is an active leader. */
  get inLease(): boolean {
    if (!this.options.checkQuorum) return false;
    return this.leader !== noMember && this.electionElapsed < this.options.electionTicks;
  }

  /**
   * True when this member may campaign: it votes, and no committed configuration change waits to be applied, so it
   * knows the configuration that it would lead.
   */
  get promotable(): boolean {
    return (
      this.conf.isElector(this.id) &&
      this.unsavedSnapshot === undefined &&
      !this.log.hasConfChange(this.log.applied + 1, this.log.committed + 1)
    );
  }

  // --- leader: log

  /**
   * Returns true when the uncommitted entries may grow by `bytes`. A single entry may exceed the limit, and an entry
   * without data is always accepted.
   */
  hasCapacityFor(bytes: number): boolean {
    return (
      bytes === 0 || this.uncommittedBytes === 0 || this.uncommittedBytes + bytes <= this.options.uncommittedBytesMax
    );
  }

  /**
   * Appends an entry to the leader's own log. The next Ready sends it; the leader's own copy counts once it is on disk.
   */
  appendOwn(type: EntryType, data: Buffer): void {
    this.uncommittedBytes += data.length;
    this.log.append({ term: this.term, index: this.log.lastIndex + 1, type, data });
    this.broadcastPending = true;
  }

  releaseUncommitted(entries: readonly Entry[]): void {
    for (const entry of entries) this.uncommittedBytes -= entry.data.length;
    // Entries of earlier leaders are released too, although they were not added.
    if (this.uncommittedBytes < 0) this.uncommittedBytes = 0;
  }

  /**
   * Advances the commit index to what a majority holds, if that is an entry of our own term. Returns true when it
   * moved.
   */
  maybeCommit(): boolean {
    const index = this.conf.committedIndex((member) => this.progress.get(member)?.match ?? 0);
    if (index <= this.log.committed || this.log.term(index) !== this.term) return false;
    return this.log.commitTo(index);
  }

  get committedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  /** Sends every member its missing entries, or only the commit index. */
  broadcastAppend(): void {
    this.broadcastPending = false;
    this.commitUnannounced = false;
    for (const [member, progress] of this.progress) {
      if (member !== this.id) this.sendAppend(member, progress.sentCommit < this.log.committed ? 'commit' : undefined);
    }
  }

  /**
   * Sends missing entries, if the member's window allows. `evenEmpty` sends an append without entries too: to probe how
   * far its log matches, or to announce the commit index.
   */
  sendAppend(to: MemberId, evenEmpty?: 'probe' | 'commit'): boolean {
    const progress = must(this.progress.get(to), 'progress of a member');
    if (progress.blocked) return false;
    const base = progress.next - 1;
    const baseTerm = this.log.term(base);
    if (baseTerm === undefined) return this.sendSnapshot(to, progress);
    // The window is full but not paused (after a heartbeat's response): send an empty append to find out whether the
    // appends in the window were lost.
    const full = progress.state === 'replicate' && progress.inflights.full;
    const entries =
      full || base >= this.log.lastIndex
        ? noEntries
        : this.log.slice(base + 1, this.log.lastIndex + 1, this.options.messageBytesMax);
    if (entries.length === 0 && evenEmpty === undefined) return false;
    const last = base + entries.length;
    // A lost commit index is repeated by the next heartbeat, so no response is needed.
    const quiet = entries.length === 0 && evenEmpty === 'commit' && progress.state === 'replicate' && !full;
    this.send({
      type: 'append',
      to,
      index: base,
      logTerm: baseTerm,
      entries,
      commit: this.log.committed,
      context: quiet ? noResponseContext : '',
    });
    progress.sent(entries.length, bytesOf(entries), last, Math.min(this.log.committed, last));
    return true;
  }

  /** Sends a snapshot of the state as applied now. Only to an active member, and one at a time. */
  sendSnapshot(to: MemberId, progress: Progress): boolean {
    const index = this.log.applied;
    const term = this.log.term(index);
    if (!progress.recentActive || this.confAhead || progress.state === 'snapshot' || index === 0 || term === undefined)
      return false;
    progress.becomeSnapshot(index);
    this.send({ type: 'snapshot', to, snapshot: { index, term, conf: this.conf.state } });
    return true;
  }

  broadcastHeartbeat(context: string): void {
    for (const [to, progress] of this.progress) {
      if (to === this.id) continue;
      const commit = Math.min(progress.match, this.log.committed);
      this.send({ type: 'heartbeat', to, commit, context: this.heartbeatContextFor(progress, commit, context) });
    }
  }

  private heartbeatContextFor(progress: Progress, commit: number, context: string): string {
    if (this.retireAt > 0) return `${commitPrefix}${commit}`;
    return context === '' && progress.recentActive && progress.hasAll(this.log.lastIndex) ? noResponseContext : context;
  }

  /** Returns true when a majority has responded since the last call, and starts a new period. */
  checkQuorumActive(): boolean {
    const active = this.conf.hasQuorum(
      (member) => member === this.id || this.progress.get(member)?.recentActive === true,
    );
    for (const progress of this.progress.values()) progress.recentActive = false;
    return active;
  }

  // --- leader: reads

  /** Records the response to a heartbeat for retiring. Returns false when the heartbeat was for a read. */
  countHeartbeat(context: string, progress: Progress): boolean {
    if (!context.startsWith(commitPrefix)) return context === '';
    progress.knownCommit = Math.max(progress.knownCommit, Number(context.slice(commitPrefix.length)));
    return true;
  }

  /** Then no other leader can be elected, and a read needs no round of heartbeats. */
  get isOwnQuorum(): boolean {
    return this.conf.hasQuorum((member) => member === this.id);
  }

  // --- configuration

  changeConfiguration(conf: Configuration): void {
    this.conf = conf;
    const before = this.progress;
    this.progress = new Map(conf.members.map((member) => [member, before.get(member) ?? this.newMemberProgress()]));
  }

  private newMemberProgress(): Progress {
    const progress = this.newProgress();
    // Counts as active until the next quorum check, so that a new member cannot make the leader step down.
    progress.recentActive = true;
    return progress;
  }

  /** Proposes to leave a joint configuration with `autoLeave`, once the change into it is applied. */
  maybeLeaveJoint(): void {
    if (
      this.role !== 'leader' ||
      !this.conf.autoLeave ||
      this.transferee !== noMember ||
      this.pendingConfIndex > this.log.applied
    )
      return;
    this.appendOwn('confChange', empty);
    this.pendingConfIndex = this.log.lastIndex;
  }
}

/**
 * Returns an index that is certainly committed. The commit index on disk may lag behind the entries. A change is
 * proposed only after the previous one was applied, so all but the last in a log are committed. Without this a member
 * could restart two configurations behind and win an election with a majority that does not overlap the present one.
 */
function provenCommit(log: RaftLog): number {
  const changes = log.slice(log.firstIndex, log.lastIndex + 1).filter((entry) => entry.type === 'confChange');
  return changes.at(-2)?.index ?? 0;
}

function bytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.data.length;
  return bytes;
}
