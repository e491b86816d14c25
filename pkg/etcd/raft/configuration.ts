import { assert } from '../../base/assert.ts';
import { majorityIndex, majorityVote, type VoteResult } from './quorum.ts';
import type { ConfChange, ConfChangeSet, ConfState, MemberId } from './types.ts';

/** The reason why a change cannot be applied to a configuration. */
export type ConfChangeRejection = 'alreadyJoint' | 'notJoint' | 'noVoterLeft';

/** Returns a single change as a set of one. */
export function asSet(change: ConfChange | ConfChangeSet): ConfChangeSet {
  return 'changes' in change ? change : { changes: [change], transition: 'auto' };
}

/**
 * The voters and learners of a cluster. Immutable; a change makes a new one.
 *
 *   voters 1 2 3 --{add 4, remove 1}--> voters 2 3 4, outgoing 1 2 3 --leave--> voters 2 3 4
 *
 * Any majorities of two consecutive configurations overlap: a simple change moves one voter, and a joint configuration
 * needs a majority of both halves.
 */
export class Configuration {
  readonly #voters: ReadonlySet<MemberId>;
  readonly #outgoing: ReadonlySet<MemberId>;
  readonly #learners: ReadonlySet<MemberId>;
  readonly state: ConfState;
  /** All members that receive entries, without duplicates, in order of id. */
  readonly members: readonly MemberId[];
  /** All members whose vote counts in at least one half. */
  readonly electors: readonly MemberId[];

  constructor(state: ConfState) {
    this.state = {
      voters: sorted(state.voters),
      learners: sorted(state.learners),
      votersOutgoing: sorted(state.votersOutgoing),
      learnersNext: sorted(state.learnersNext),
      autoLeave: state.autoLeave,
    };
    this.#voters = new Set(state.voters);
    this.#outgoing = new Set(state.votersOutgoing);
    this.#learners = new Set(state.learners);
    this.electors = sorted(new Set([...state.voters, ...state.votersOutgoing]));
    this.members = sorted(new Set([...this.electors, ...state.learners]));
    assert(
      state.learners.every((member) => !this.isElector(member)),
      'a learner is also a voter',
      this.state,
    );
    assert(
      state.learnersNext.every((member) => this.#outgoing.has(member) && !this.#voters.has(member)),
      'a future learner is not an outgoing voter',
      this.state,
    );
  }

  get isJoint(): boolean {
    return this.#outgoing.size > 0;
  }
  get autoLeave(): boolean {
    return this.state.autoLeave;
  }
  /** True for a joining member, which does not know any member yet, not even itself. */
  get isEmpty(): boolean {
    return this.#voters.size === 0;
  }
  has(member: MemberId): boolean {
    return this.isElector(member) || this.#learners.has(member);
  }
  isElector(member: MemberId): boolean {
    return this.#voters.has(member) || this.#outgoing.has(member);
  }
  /** A voter of the incoming half. */
  isVoter(member: MemberId): boolean {
    return this.#voters.has(member);
  }

  /** Returns the highest index that a majority of each half has reached; 0 for an empty configuration. */
  committedIndex(indexOf: (member: MemberId) => number): number {
    if (this.isEmpty) return 0;
    return Math.min(majorityIndex(this.state.voters, indexOf), majorityIndex(this.state.votersOutgoing, indexOf));
  }
  /** Returns 'won' when both halves are won, and 'lost' when one half is lost. */
  voteResult(voteOf: (member: MemberId) => boolean | undefined): VoteResult {
    const incoming = majorityVote(this.state.voters, voteOf);
    if (incoming === 'lost') return 'lost';
    const outgoing = majorityVote(this.state.votersOutgoing, voteOf);
    if (outgoing === 'lost') return 'lost';
    return incoming === 'won' && outgoing === 'won' ? 'won' : 'pending';
  }
  /** Returns true when a majority of each half satisfies `predicate`. */
  hasQuorum(predicate: (member: MemberId) => boolean): boolean {
    return !this.isEmpty && this.voteResult(predicate) === 'won';
  }

  /**
   * Returns the configuration after the change, or the reason why it cannot be applied. Member 0 marks a change that
   * the application has voided.
   */
  changed({ changes, transition }: ConfChangeSet): Configuration | ConfChangeRejection {
    if (changes.length === 0 && transition === 'auto') return this.isJoint ? this.#left() : 'notJoint';
    if (this.isJoint) return 'alreadyJoint';
    const joint = transition !== 'auto' || changes.length > 1;
    const draft: Draft = {
      voters: new Set(this.#voters),
      learners: new Set(this.#learners),
      learnersNext: new Set(),
      outgoing: joint ? this.#voters : new Set(),
    };
    for (const change of changes) if (change.member !== 0n) applyTo(draft, change);
    if (draft.voters.size === 0) return 'noVoterLeft';
    return new Configuration({
      voters: [...draft.voters],
      learners: [...draft.learners],
      votersOutgoing: [...draft.outgoing],
      learnersNext: [...draft.learnersNext],
      autoLeave: joint && transition !== 'explicit',
    });
  }
  #left(): Configuration {
    const { voters, learners, learnersNext } = this.state;
    return new Configuration({
      voters,
      learners: [...learners, ...learnersNext],
      votersOutgoing: [],
      learnersNext: [],
      autoLeave: false,
    });
  }
}

interface Draft {
  readonly voters: Set<MemberId>;
  readonly learners: Set<MemberId>;
  readonly learnersNext: Set<MemberId>;
  readonly outgoing: ReadonlySet<MemberId>;
}

function applyTo(draft: Draft, { kind, member }: ConfChange): void {
  if (kind === 'update' || (kind === 'addLearner' && draft.learners.has(member))) return;
  draft.voters.delete(member);
  draft.learners.delete(member);
  draft.learnersNext.delete(member);
  if (kind === 'addVoter') draft.voters.add(member);
  // A member that still votes in the outgoing half cannot be a learner at the same time.
  if (kind === 'addLearner') (draft.outgoing.has(member) ? draft.learnersNext : draft.learners).add(member);
}

function sorted(members: Iterable<MemberId>): MemberId[] {
  return [...members].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}
