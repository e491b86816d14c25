import { crc32 } from 'node:zlib';
import type {
  ConfState,
  Entry,
  HardState,
  MemberId,
  Message,
  RaftStatus,
  RestoredState,
  SnapshotMark,
} from '../../../pkg/etcd/raft/types.ts';
import type { World } from './world.ts';

/** The parts of Raft that the checks use. */
export interface ObservedRaft {
  status(): RaftStatus;
  termOf(index: number): number | undefined;
  configuration(): ConfState;
}

/** A member's durable state and the promises that it has sent. It survives restarts. */
interface MemberRecord {
  readonly number: number;
  readonly id: MemberId;
  readonly entries: Map<number, number>;
  lastIndex: number;
  snapshotIndex: number;
  hardState: HardState;
  /** The first index of a write in progress. A crash may leave any part of it. */
  writingFrom: number;
  writingState: boolean;
  /** The candidate that it voted for in each term, according to its messages. */
  readonly votes: Map<number, MemberId>;
  term: number;
  commit: number;
  applied: number;
  role: string;
  conf: ConfState | undefined;
}

interface Committed {
  readonly term: number;
  /** Term of the member that showed it first. */
  readonly seenInTerm: number;
  crc: number | undefined;
}

/**
 * Checks Raft's safety properties after every step of a member, for every message that it sends and for every completed
 * write.
 */
export class Safety {
  readonly #world: World;
  readonly #members = new Map<MemberId, MemberRecord>();
  readonly #leaders = new Map<number, MemberId>();
  readonly #committed: Committed[] = [];
  /** index and term -> term of the entry before, and a checksum. */
  readonly #entries = new Map<number, { readonly before: number; readonly crc: number }>();
  elections = 0;
  /** Set while the only fault is CPU starvation of followers. No other member may then be elected. */
  leaderStays = false;
  constructor(world: World) {
    this.#world = world;
  }
  get lastCommitted(): number {
    return this.#committed.length - 1;
  }

  /** Every log starts with the entries of the initial members, which are already committed. */
  found(entries: number): void {
    for (let index = 1; index <= entries; index++) this.#committed[index] = { term: 1, seenInTerm: 1, crc: undefined };
  }
  add(number: number, id: MemberId): void {
    this.#members.set(id, {
      number,
      id,
      entries: new Map(),
      lastIndex: 0,
      snapshotIndex: 0,
      hardState: { term: 0, vote: 0n, commit: 0 },
      writingFrom: Infinity,
      writingState: false,
      votes: new Map(),
      term: 0,
      commit: 0,
      applied: 0,
      role: 'follower',
      conf: undefined,
    });
  }
  #of(id: MemberId): MemberRecord {
    return this.#members.get(id) as MemberRecord;
  }

  writing(id: MemberId, entries: readonly Entry[], hardState: HardState | undefined): void {
    const member = this.#of(id);
    member.writingFrom = Math.min(member.writingFrom, entries[0]?.index ?? Infinity);
    member.writingState ||= hardState !== undefined;
  }
  written(id: MemberId, entries: readonly Entry[], hardState: HardState | undefined): void {
    const member = this.#of(id);
    member.writingFrom = Infinity;
    member.writingState = false;
    if (hardState !== undefined) member.hardState = hardState;
    const first = entries[0];
    if (first === undefined) return;
    for (let index = first.index; index <= member.lastIndex; index++) member.entries.delete(index);
    let before = member.entries.get(first.index - 1);
    for (const entry of entries) {
      member.entries.set(entry.index, entry.term);
      if (before !== undefined) this.#matchLogs(member, entry, before);
      before = entry.term;
    }
    member.lastIndex = entries.at(-1)?.index ?? member.lastIndex;
  }
  snapshotWritten(id: MemberId, mark: SnapshotMark): void {
    const member = this.#of(id);
    if (mark.index <= member.snapshotIndex) return;
    member.snapshotIndex = mark.index;
    member.entries.set(mark.index, mark.term);
    if (mark.index >= member.lastIndex) member.lastIndex = mark.index;
    for (const index of member.entries.keys()) if (index < mark.index) member.entries.delete(index);
  }
  /** Resets the record of a member that has a new, empty disk. */
  wiped(id: MemberId): void {
    this.add(this.#of(id).number, id);
  }
  #matchLogs(member: MemberRecord, entry: Entry, before: number): void {
    const name = entry.index * 1_000_000 + entry.term;
    const crc = crc32(entry.data);
    const known = this.#entries.get(name);
    if (known === undefined) this.#entries.set(name, { before, crc });
    else if (known.before !== before || known.crc !== crc) {
      this.#world.fail(
        'log-matching',
        `entry ${entry.index} of term ${entry.term} on member ${member.number}, or its predecessors, differ from what was written before`,
      );
    }
  }

  booted(id: MemberId, restored: RestoredState): void {
    const member = this.#of(id);
    const { hardState, snapshot, entries } = restored;
    const terms = new Map(entries.map((entry) => [entry.index, entry.term]));
    const lost = (what: string): void =>
      this.#world.fail('promise-kept', `member ${member.number} came back without ${what}`);
    for (const [index, term] of member.entries) {
      if (index <= snapshot.index || index >= member.writingFrom) continue;
      if (terms.get(index) !== term)
        lost(
          `entry ${index} of term ${term}, which its disk had confirmed; it has ${terms.get(index) ?? 'none'} there`,
        );
    }
    const { term, vote } = member.hardState;
    if (hardState.term < term) lost(`term ${term}, which its disk had confirmed; it has ${hardState.term}`);
    if (hardState.term === term && vote !== 0n && hardState.vote !== vote && !member.writingState)
      lost(`its vote in term ${term}`);
    const last = entries.at(-1)?.index ?? snapshot.index;
    member.entries.clear();
    if (snapshot.index > 0) member.entries.set(snapshot.index, snapshot.term);
    for (const entry of entries) member.entries.set(entry.index, entry.term);
    member.lastIndex = last;
    member.snapshotIndex = snapshot.index;
    member.hardState = hardState;
    member.writingFrom = Infinity;
    member.writingState = false;
    member.term = hardState.term;
    member.commit = 0;
    member.applied = snapshot.index;
    member.role = 'follower';
    member.conf = undefined;
  }

  sent(id: MemberId, message: Message): void {
    const member = this.#of(id);
    if (message.type === 'vote') this.#voted(member, message.term, id);
    else if (message.type === 'voteResponse' && !message.reject) {
      this.#voted(member, message.term, message.to);
      // A later term on the disk keeps the promise too: this member cannot vote in this one again.
      const { term, vote } = member.hardState;
      if (term < message.term || (term === message.term && vote !== message.to))
        this.#world.fail(
          'promise-durable',
          `member ${member.number} granted its vote in term ${message.term} before its disk had it`,
        );
    } else if (
      message.type === 'appendResponse' &&
      !message.reject &&
      message.index > member.lastIndex &&
      member.hardState.term <= message.term
    ) {
      // A later term on the disk supersedes what was promised in this one: a leader of that term has replaced the
      // entry, so it was not committed.
      this.#world.fail(
        'promise-durable',
        `member ${member.number} acknowledged entry ${message.index} while its disk has confirmed only ${member.lastIndex}`,
      );
    }
  }
  #voted(member: MemberRecord, term: number, candidate: MemberId): void {
    const before = member.votes.get(term);
    // A vote request is not a vote: a candidate that crashed before its own vote was on disk may vote again.
    if (
      before !== undefined &&
      before !== candidate &&
      !(before === member.id && member.hardState.vote !== member.id)
    ) {
      this.#world.fail(
        'one-vote',
        `member ${member.number} voted in term ${term} for ${candidate.toString(16)} and, before, for ${before.toString(16)}`,
      );
    }
    member.votes.set(term, candidate);
  }

  applied(id: MemberId, entry: Entry): void {
    const member = this.#of(id);
    const known = this.#committed[entry.index];
    const crc = crc32(entry.data);
    if (known === undefined)
      this.#world.fail(
        'commit-first',
        `member ${member.number} applies entry ${entry.index}, which no member has shown as committed`,
      );
    else {
      known.crc ??= crc;
      if (known.term !== entry.term || known.crc !== crc)
        this.#world.fail(
          'committed-stays',
          `member ${member.number} applies an entry ${entry.index} (term ${entry.term}) that differs from the committed one (term ${known.term})`,
        );
    }
    if (member.entries.get(entry.index) !== entry.term && entry.index > member.snapshotIndex) {
      this.#world.fail(
        'apply-durable',
        `member ${member.number} applies entry ${entry.index} before its disk has confirmed it`,
      );
    }
    member.applied = entry.index;
  }
  restored(id: MemberId, mark: SnapshotMark): void {
    const member = this.#of(id);
    if (mark.index < member.applied)
      this.#world.fail(
        'applied-forward',
        `member ${member.number} restored a snapshot at ${mark.index} after applying ${member.applied}`,
      );
    member.applied = mark.index;
  }

  // Runs after every step.

  touched(id: MemberId, raft: ObservedRaft): void {
    const member = this.#of(id);
    const status = raft.status();
    const conf = raft.configuration();
    if (status.term < member.term)
      this.#world.fail(
        'term-forward',
        `the term of member ${member.number} went from ${member.term} to ${status.term}`,
      );
    if (status.commit < member.commit)
      this.#world.fail(
        'commit-forward',
        `the commit index of member ${member.number} went from ${member.commit} to ${status.commit}`,
      );
    this.committing(id, raft, status, conf);
    if (status.role === 'leader') this.#leads(member, status, raft);
    member.term = status.term;
    member.role = status.role;
    member.conf = conf;
  }
  /** Also called before an entry is applied, for its commit may be of the same step. */
  committing(id: MemberId, raft: ObservedRaft, status = raft.status(), conf = raft.configuration()): void {
    const member = this.#of(id);
    if (status.commit <= member.commit) return;
    for (let index = Math.max(member.commit + 1, status.firstIndex); index <= status.commit; index++) {
      const term = raft.termOf(index);
      if (term !== undefined) this.#commits(member, index, term, status, conf);
    }
    if (
      status.role === 'leader' &&
      member.role === 'leader' &&
      member.term === status.term &&
      raft.termOf(status.commit) !== status.term
    ) {
      this.#world.fail(
        'commit-own-term',
        `leader ${member.number} of term ${status.term} committed entry ${status.commit} of term ${raft.termOf(status.commit)} by counting`,
      );
    }
    member.commit = status.commit;
  }
  #commits(member: MemberRecord, index: number, term: number, status: RaftStatus, conf: ConfState): void {
    const known = this.#committed[index];
    if (known !== undefined) {
      if (known.term !== term)
        this.#world.fail(
          'committed-stays',
          `entry ${index} was committed with term ${known.term} and is ${term} for member ${member.number}`,
        );
      return;
    }
    this.#committed[index] = { term, seenInTerm: status.term, crc: undefined };
    // The step that committed may have applied a change of the configuration too: either must hold.
    const confs = member.conf === undefined ? [conf] : [conf, member.conf];
    if (!confs.some((one) => this.#quorumHolds(one, index, term))) {
      this.#world.fail(
        'commit-quorum',
        `entry ${index} of term ${term} is committed for member ${member.number}, but no majority of voters has it on disk`,
      );
    }
  }
  #quorumHolds(conf: ConfState, index: number, term: number): boolean {
    const holds = (id: MemberId): boolean => {
      const member = this.#members.get(id);
      return member !== undefined && (member.entries.get(index) === term || member.snapshotIndex >= index);
    };
    return [conf.voters, conf.votersOutgoing].every(
      (voters) => voters.length === 0 || voters.filter(holds).length > voters.length / 2,
    );
  }
  #leads(member: MemberRecord, status: RaftStatus, raft: ObservedRaft): void {
    const other = this.#leaders.get(status.term);
    if (other === member.id) return;
    if (other !== undefined) {
      this.#world.fail(
        'election-safety',
        `members ${this.#of(other).number} and ${member.number} both lead in term ${status.term}`,
      );
      return;
    }
    this.#leaders.set(status.term, member.id);
    this.elections++;
    if (this.leaderStays)
      this.#world.fail(
        'leader-stays',
        `member ${member.number} was elected in term ${status.term}, although the previous leader could have continued`,
      );
    this.#world.trace.note(this.#world.now, 'elected', member.number, status.term);
    for (let index = status.firstIndex; index < this.#committed.length; index++) {
      const known = this.#committed[index];
      if (known === undefined || known.seenInTerm >= status.term) continue;
      if (raft.termOf(index) !== known.term)
        this.#world.fail(
          'leader-completeness',
          `leader ${member.number} of term ${status.term} does not hold the committed entry ${index} of term ${known.term}`,
        );
    }
  }
}
