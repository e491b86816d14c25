/** A 64-bit member id; a number would lose bits. */
export type MemberId = bigint;
export const noMember: MemberId = 0n;

export type EntryType = 'normal' | 'confChange';

/**
 * One slot of the replicated log. `data` is opaque here, with two exceptions: every leader's term begins with an empty
 * normal entry, and an empty confChange leaves a joint configuration.
 */
export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  readonly data: Buffer;
}

/**
 * The voters and learners of a cluster. During a joint change `votersOutgoing` is not empty: then a majority of
 * `voters` and a majority of `votersOutgoing` must agree to everything. `learnersNext` still vote in the outgoing half
 * and become learners when it is left.
 */
export interface ConfState {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
  readonly votersOutgoing: readonly MemberId[];
  readonly learnersNext: readonly MemberId[];
  /** The leader proposes to leave the joint configuration once it has applied it. */
  readonly autoLeave: boolean;
}

/** A configuration that is not joint. */
export function plainConf(voters: readonly MemberId[], learners: readonly MemberId[] = []): ConfState {
  return { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/** The state besides the log that must survive a crash. `commit` is a hint: losing it costs time, never safety. */
export interface HardState {
  readonly term: number;
  readonly vote: MemberId;
  readonly commit: number;
}

/**
 * Identifies an application state that includes everything up to `index`. The state itself is transferred outside this
 * package.
 */
export interface SnapshotMark {
  readonly index: number;
  readonly term: number;
  readonly conf: ConfState;
}

export type ConfChange =
  | { readonly kind: 'addVoter' | 'addLearner' | 'remove'; readonly member: MemberId }
  /** Changes only the application's data about a member. */
  | { readonly kind: 'update'; readonly member: MemberId };

/**
 *   auto      one change is simple, several go through a joint configuration that the leader leaves by itself
 *   implicit  always joint, left by the leader automatically
 *   explicit  always joint, left by `leaveJoint`
 */
export type ConfChangeTransition = 'auto' | 'implicit' | 'explicit';

/** Several changes that take effect together. */
export interface ConfChangeSet {
  readonly changes: readonly ConfChange[];
  readonly transition: ConfChangeTransition;
}

/**
 * Leaves the joint configuration. Its log entry is a confChange without data, which the leader proposes automatically
 * if `autoLeave` is set.
 */
export const leaveJoint: ConfChangeSet = { changes: [], transition: 'auto' };

export type MessageType =
  | 'propose'
  | 'append'
  | 'appendResponse'
  | 'vote'
  | 'voteResponse'
  | 'preVote'
  | 'preVoteResponse'
  | 'snapshot'
  | 'heartbeat'
  | 'heartbeatResponse'
  | 'transferLeader'
  | 'timeoutNow'
  | 'readIndex'
  | 'readIndexResponse';

/**
 * A message between members. `type` determines which fields are used; the rest are zero.
 *
 *   append         index, logTerm = the entry before `entries`; commit
 *   appendResponse index = last matching index, or, with reject, the refused `index`; rejectHint and logTerm help
 *                  the leader to find the match fast
 *   vote, preVote  index, logTerm = the candidate's last entry; context 'transfer' after timeoutNow
 *   heartbeat(Response), readIndex(Response)  context = id of a read
 *   propose, readIndex  term 0: they are forwarded, not part of a term
 */
export interface Message {
  readonly type: MessageType;
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly context: string;
  readonly snapshot?: SnapshotMark;
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/**
 * A linearizable read with this context may be served once `index` has been applied. A retried read keeps its context.
 */
export interface ReadState {
  readonly context: string;
  readonly index: number;
}

export interface RaftOptions {
  readonly id: MemberId;
  /** Ticks without a leader before an election; the real timeout is drawn from [electionTicks, 2 * electionTicks). */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Bytes of entry data in one append; a single larger entry is still sent. */
  readonly messageBytesMax: number;
  /** Unacknowledged appends to one member; more wait. */
  readonly inflightMessagesMax: number;
  /** Bytes of entry data in those appends; the append that exceeds it is still sent. */
  readonly inflightBytesMax: number;
  /** Bytes of uncommitted proposals; more are dropped, so that the caller can apply back-pressure. */
  readonly uncommittedBytesMax: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  /**
   * Consecutive election timeouts without responses from a majority after which a leader steps down; 1 by default. A
   * higher value keeps a leader whose followers are starved of CPU, since no other member could lead them either.
   * Safety does not depend on it.
   */
  readonly quorumPatience?: number;

  /** Returns a random integer in [low, high). */
  readonly randomInt: (low: number, high: number) => number;
}

/**
 * The state on disk when a member starts. A log that begins at index 1 must define the initial members: either by the
 * `conf` of the snapshot at index 0, the same for every member, or by an empty `conf` and configuration changes that
 * are committed from the start.
 */
export interface RestoredState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMark;
  /** The entries after the snapshot, without gaps. */
  readonly entries: readonly Entry[];
}

/**
 * The data that must reach the disk before `Raft.persisted` is called: the snapshot, then entries, then the hard state,
 * then one sync if `mustSync`. `messages` must not be sent before that.
 */
export interface Persist {
  readonly hardState?: HardState;
  readonly entries: readonly Entry[];
  readonly snapshot?: SnapshotMark;
  readonly mustSync: boolean;
  readonly messages: readonly Message[];
}

/** The work that the caller must do next. At most one `persist` is outstanding; other work continues meanwhile. */
export interface Ready {
  /** To be sent at once, in this order. Losing some is allowed. */
  readonly messages: readonly Message[];
  readonly readStates: readonly ReadState[];
  /** To be applied in this order; all of them are already on this member's disk. */
  readonly committed: readonly Entry[];
  readonly persist?: Persist;
}

/** The leader's view of one member. */
export interface MemberProgress {
  readonly member: MemberId;
  readonly match: number;
  readonly next: number;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /** No append is sent before the next response. */
  readonly paused: boolean;
  readonly inflight: number;
  readonly inflightBytes: number;
  readonly recentActive: boolean;
  readonly isLearner: boolean;
}

export interface RaftStatus {
  readonly id: MemberId;
  readonly role: Role;
  readonly term: number;
  readonly vote: MemberId;
  readonly leader: MemberId;
  readonly commit: number;
  readonly applied: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly transferee: MemberId;
}
