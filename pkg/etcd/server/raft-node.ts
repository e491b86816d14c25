import { assert, AssertionError, must } from '../../base/assert.ts';
import { atTime, type Clock, type Timer } from '../../base/clock.ts';
import type { Raft } from '../raft/raft.ts';
import type {
  ConfChange,
  ConfChangeSet,
  ConfState,
  Entry,
  MemberId,
  Message,
  Persist,
  RaftStatus,
  ReadState,
  SnapshotMark,
} from '../raft/types.ts';
import type { Wal } from '../wal/wal.ts';

/** The longest time for applying entries before the event loop handles messages, requests and timers. */
const applySliceMs = 15;
const applyBatch = 16;
/** Timers may fire a fraction of a millisecond early. */
const earlyMaxMs = 1;

/** The address of another member. */
export interface Peer {
  readonly id: bigint;
  readonly peerUrls: readonly string[];
}

/** Sends messages to other members. `send` never waits, and messages may be lost, especially to a slow member. */
export interface MessageTransport {
  send(messages: readonly Message[]): void;
  /**
   * Sets the other members. Opens links to new members, reopens links whose URLs have changed, and closes links to
   * `removed` members, which are rejected from then on. Calling it again with the same members has no effect.
   */
  setPeers(peers: readonly Peer[], removed: ReadonlySet<bigint>): void;
  /** Returns the monotonic time at which the present connection to the peer was established; undefined without one. */
  connectedSinceMs(peer: bigint): number | undefined;
}

/** Receives committed entries and events of a node, one at a time and in log order. */
export interface NodeListener {
  /** Applies an entry. It must not throw, because entries must have the same effect on all members. */
  apply(entry: Entry): void;
  /** Replaces the state by a snapshot whose file is on disk. */
  restore(mark: SnapshotMark): void;
  respondToRead(read: ReadState): void;
  /** Leader, role or term may have changed. */
  stateChanged(status: RaftStatus): void;
}

export interface RaftNodeOptions {
  readonly raft: Raft;
  readonly wal: Wal;
  readonly transport: MessageTransport;
  readonly listener: NodeListener;
  readonly clock: Clock;
  readonly tickMs: number;
  /** Called with the duration of each sync of the log. */
  readonly onSync?: (seconds: number) => void;
}

/**
 * Drives the Raft state machine with a clock, a disk and a transport. One turn of the loop handles everything that
 * arrived since the last one, so that many requests share one sync. Messages and entries are handled while a sync is in
 * progress.
 */
export class RaftNode {
  readonly #options: RaftNodeOptions;
  readonly raft: Raft;
  /** Fires at or before the next tick that may do something. */
  #timer: Timer | undefined;
  /** Infinity: no timer is set. */
  #timerDueMs = Infinity;
  /** The time that Raft has counted in ticks. */
  #tickedMs = 0;
  #scheduled = false;
  #syncing: Promise<void> | undefined;
  /** The last turn has advanced the commit index, which must be announced to the followers. */
  #announcementDue = false;
  /** Set by `stop` and by a failure: nothing is sent, written or applied any more. */
  #stopped = false;
  /** The status that was last reported to the listener. */
  #announced: Pick<RaftStatus, 'term' | 'leader' | 'role'> | undefined;
  /** Committed entries that are not applied yet; each turn applies as many as its time slice allows. */
  #toApply: Entry[] = [];
  /** The last entry that this process has applied. */
  #lastAppliedIndex = 0;
  #hasFailed = false;
  #fail: (cause: Error) => void = () => undefined;
  /** Rejects on a disk failure or a bug. The member must then exit. */
  readonly failure: Promise<never>;

  constructor(options: RaftNodeOptions) {
    this.#options = options;
    this.raft = options.raft;
    this.failure = new Promise<never>((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  start(): void {
    this.#tickedMs = this.#options.clock.monotonicMs();
    this.#tickLater();
    this.#schedule();
  }
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    await this.#syncing;
    this.#recordCommit(true);
    await this.#syncing;
  }

  get status(): RaftStatus {
    return this.raft.status();
  }
  /** Never throws. A failed assertion is not the peer's fault, and stops this member through `failure`. */
  receive(message: Message): void {
    if (!this.#stopped) this.#guard(() => this.#change((raft) => raft.step(message)));
  }
  propose(data: Buffer, type: Entry['type'] = 'normal'): 'accepted' | 'dropped' {
    return this.#change((raft) => raft.propose(data, type));
  }
  readIndex(context: string): 'accepted' | 'dropped' {
    return this.#change((raft) => raft.readIndex(context));
  }
  transferLeader(to: MemberId): 'accepted' | 'refused' {
    return this.#change((raft) => raft.transferLeader(to));
  }
  hastenElection(ticks: number): void {
    this.#change((raft) => raft.hastenElection(ticks));
  }
  reportGone(member: MemberId): boolean {
    return this.#change((raft) => raft.reportGone(member));
  }
  reportUnreachable(member: MemberId): void {
    this.#change((raft) => raft.reportUnreachable(member));
  }
  reportSnapshot(member: MemberId, arrived: boolean): void {
    this.#change((raft) => raft.reportSnapshot(member, arrived));
  }
  applyConfChange(change: ConfChange | ConfChangeSet): ConfState {
    this.#countIdleTicks();
    return this.raft.applyConfChange(change);
  }
  /** Records a snapshot whose file is durable in the log, after pending writes. */
  async recordSnapshot(mark: SnapshotMark): Promise<void> {
    while (this.#syncing !== undefined) await this.#syncing;
    await this.#runExclusively(this.#options.wal.appendSnapshot(mark));
  }

  /** Fails the node when `work` throws: the state of Raft or of the store cannot be trusted any more. */
  #guard<T>(work: () => T): T | undefined {
    try {
      return work();
    } catch (cause) {
      this.#end(cause);
      return undefined;
    }
  }
  #end(cause: unknown): void {
    this.#hasFailed = true;
    this.#stopped = true;
    this.#timer?.cancel();
    this.#fail(cause instanceof AssertionError ? withState(cause, this.raft.status()) : (cause as Error));
  }

  #change<T>(work: (raft: Raft) => T): T {
    this.#countIdleTicks();
    const result = work(this.raft);
    // The heartbeats of an idle cluster cause no work.
    if (this.raft.hasReady() || this.#hasUpdates) this.#schedule();
    else this.#tickLater();
    return result;
  }
  /**
   * Counts the ticks that passed without a timer. A tick in which something is due is left to its timer, so that a
   * message that arrived before it is handled first.
   */
  #countIdleTicks(): void {
    const { idleTicks } = this.raft;
    if (idleTicks === 0) return;
    const { clock, tickMs } = this.#options;
    const nowMs = clock.monotonicMs();
    const ticks = Math.min(idleTicks, Math.floor((nowMs + earlyMaxMs - this.#tickedMs) / tickMs));
    if (ticks <= 0) return;
    this.raft.idle(ticks);
    // At most the one due tick remains.
    this.#tickedMs = Math.max(this.#tickedMs + ticks * tickMs, nowMs - tickMs);
  }
  /**
   * Sets a timer for the next tick that may do something. An earlier timer stays and is set again when it fires: a
   * follower's election timeout moves with each message of the leader.
   */
  #tickLater(): void {
    const { clock, tickMs } = this.#options;
    const dueMs = this.#tickedMs + (this.raft.idleTicks + 1) * tickMs;
    if (this.#stopped || this.#timerDueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    this.#timer = atTime(clock, dueMs, () => {
      this.#timerDueMs = Infinity;
      this.#guard(() => {
        this.#tick();
        this.#recordCommit(false);
      });
      this.#tickLater();
    });
  }
  #tick(): void {
    const { clock, tickMs } = this.#options;
    this.#countIdleTicks();
    const nowMs = clock.monotonicMs();
    if (nowMs + earlyMaxMs - this.#tickedMs < tickMs) return;
    // Count only one tick: ticks that were missed while the process was suspended are not replayed.
    this.#tickedMs = nowMs;
    this.raft.tick();
    this.#schedule();
  }
  #schedule(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.#guard(() => this.#turn());
    });
  }
  /**
   * Responses are sent before the commit index is announced: clients wait for them, and the appends of their next
   * requests carry the commit index anyway.
   */
  #turn(): void {
    this.#countIdleTicks();
    const sliceEndMs = this.#options.clock.monotonicMs() + applySliceMs;
    while (!this.#stopped && this.raft.hasReady(this.#announcementDue)) {
      const mayPersist = this.#syncing === undefined;
      const ready = this.raft.ready(mayPersist, this.#announcementDue);
      this.#announcementDue = false;
      this.#options.transport.send(ready.messages);
      if (ready.persist !== undefined) this.#persist(ready.persist);
      for (const read of ready.readStates) this.#options.listener.respondToRead(read);
      for (const entry of ready.committed) this.#toApply.push(entry);
      if (!this.#applyUntil(sliceEndMs)) break;
      if (!mayPersist && ready.messages.length === 0 && ready.committed.length === 0 && ready.readStates.length === 0)
        break;
    }
    this.#announcementDue = this.raft.hasUnannouncedCommit;
    if (!this.#stopped && (!this.#applyUntil(sliceEndMs) || this.#announcementDue)) this.#schedule();
    this.#announce();
    this.#tickLater();
  }
  /** Applies entries, at least one, until the time is up. Returns false when entries are left. */
  #applyUntil(sliceEndMs: number): boolean {
    const { clock, listener } = this.#options;
    // Raft has accepted a snapshot from the leader that covers the remaining entries. The state is restored once the
    // snapshot is recorded in the log.
    if ((this.#toApply[0]?.index ?? Infinity) <= this.raft.appliedIndex) this.#toApply = [];
    let at = 0;
    while (at < this.#toApply.length) {
      const entry = must(this.#toApply[at++], 'an entry to apply');
      listener.apply(entry);
      this.raft.applied(entry.index);
      this.#lastAppliedIndex = entry.index;
      if (this.#stopped) break;
      // Reading the clock costs about as much as applying a small entry.
      if (at % applyBatch === 0 && clock.monotonicMs() > sliceEndMs) break;
    }
    this.#toApply = at === this.#toApply.length ? [] : this.#toApply.slice(at);
    return this.#toApply.length === 0;
  }
  get #hasUpdates(): boolean {
    const { term, leader, role } = this.raft;
    const before = this.#announced;
    return term !== before?.term || leader !== before.leader || role !== before.role;
  }
  #announce(): void {
    if (!this.#hasUpdates) return;
    const status = this.raft.status();
    this.#announced = status;
    this.#options.listener.stateChanged(status);
  }
  /** Writes to the log. On a fast disk the write is synchronous, and the same turn continues with its result. */
  #persist(persist: Persist): void {
    const writing = persist.mustSync || persist.hardState !== undefined ? this.#write(persist) : undefined;
    if (writing === undefined) this.#persisted(persist);
    else void this.#runExclusively(writing.then(() => this.#persisted(persist)));
  }
  #write({ snapshot, hardState, entries, mustSync }: Persist): Promise<void> | undefined {
    const { wal, clock, onSync } = this.#options;
    if (snapshot !== undefined)
      return wal.appendSnapshot(snapshot).then(() => wal.append(hardState, entries, mustSync));
    const beganMs = clock.monotonicMs();
    const written = (): void => {
      if (mustSync) onSync?.((clock.monotonicMs() - beganMs) / 1000);
    };
    const writing = wal.append(hardState, entries, mustSync);
    if (writing !== undefined) return writing.then(written);
    written();
    return undefined;
  }
  /**
   * Records the commit index of the applied entries, so that a restart applies them again without a leader. Under load
   * this is rarely needed, because each write of entries carries that index.
   */
  #recordCommit(sync: boolean): void {
    if (this.#hasFailed || this.#syncing !== undefined) return;
    const writing = this.#options.wal.appendCommit(this.#lastAppliedIndex, sync);
    if (writing !== undefined) void this.#runExclusively(writing);
  }
  #persisted(persist: Persist): void {
    if (this.#stopped) return;
    this.#countIdleTicks();
    if (persist.snapshot !== undefined) this.#options.listener.restore(persist.snapshot);
    this.#options.transport.send(this.raft.persisted(persist));
  }
  async #runExclusively(work: Promise<void>): Promise<void> {
    assert(this.#syncing === undefined, 'concurrent writes to the log');
    const done = work
      .catch((cause: unknown) => this.#end(cause))
      .finally(() => {
        this.#syncing = undefined;
        this.#schedule();
      });
    this.#syncing = done;
    await done;
  }
}

/** Adds the Raft state to the error message, which operators read first. */
function withState(cause: AssertionError, raft: RaftStatus): AssertionError {
  const { state } = cause;
  const facts = Object.entries({ ...(typeof state === 'object' ? state : { value: state }), ...raft });
  const text = facts.map(([name, value]) => `${name} ${String(value)}`).join(', ');
  cause.message = `${cause.message} (${text})`;
  return cause;
}
