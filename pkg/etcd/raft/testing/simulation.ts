import { randomInt, type Random } from '../../../base/random.ts';
import { Raft } from '../raft.ts';
import {
  plainConf,
  type ConfState,
  type Entry,
  type HardState,
  type MemberId,
  type Message,
  type Persist,
  type RaftOptions,
  type SnapshotMark,
} from '../types.ts';
import { changeOf } from './change-text.ts';
import { Invariants } from './invariants.ts';

/** The conditions of one run; each set reveals other bugs. */
interface Conditions {
  readonly weights: Readonly<Record<Action, number>>;
  readonly loss: number;
  /** A message is delivered out of order among this many. */
  readonly disorder: number;
  /** Probability that a sync completes in the turn that started it. */
  readonly immediateSync: number;
  readonly messageBytesMax: number;
  /** Probability that a new leader is isolated at once. */
  readonly isolateLeader: number;
}

const baseWeights = {
  tick: 110,
  deliver: 380,
  turn: 330,
  finish: 30,
  propose: 70,
  read: 40,
  compact: 10,
  crash: 2,
  partition: 2,
  transfer: 2,
  pause: 2,
  jump: 1,
  change: 15,
};
type Action = keyof typeof baseWeights;

const allConditions = {
  mild: { weights: baseWeights, loss: 0.05, disorder: 8, immediateSync: 0.7, messageBytesMax: 64, isolateLeader: 0 },
  split: {
    weights: { ...baseWeights, partition: 5, pause: 5, read: 100 },
    loss: 0.02,
    disorder: 3,
    immediateSync: 0.9,
    messageBytesMax: 64,
    isolateLeader: 0,
  },
  crashing: {
    weights: { ...baseWeights, crash: 20, jump: 25, partition: 2, propose: 40 },
    loss: 0.02,
    disorder: 6,
    immediateSync: 0.3,
    messageBytesMax: 16,
    isolateLeader: 0,
  },
  rivals: {
    weights: { ...baseWeights, crash: 3, jump: 25, partition: 12, change: 40 },
    loss: 0.02,
    disorder: 3,
    immediateSync: 0.8,
    messageBytesMax: 1,
    isolateLeader: 0.3,
  },
  moving: {
    weights: { ...baseWeights, change: 80, transfer: 60, partition: 4, jump: 10, read: 120 },
    loss: 0.02,
    disorder: 4,
    immediateSync: 0.8,
    messageBytesMax: 16,
    isolateLeader: 0.3,
  },
} satisfies Readonly<Record<string, Conditions>>;
export type ConditionsName = keyof typeof allConditions;
export const conditionsNames = Object.keys(allConditions) as ConditionsName[];
const actions = Object.keys(baseWeights) as Action[];

const memberIds: readonly MemberId[] = [1n, 2n, 3n, 4n, 5n, 6n];
const electionTicks = 6;

/**
 * The content of a disk after a crash. A snapshot does not delete the entries after it: Raft must recognize stale ones.
 */
interface Disk {
  hardState: HardState;
  snapshot: SnapshotMark;
  entries: Entry[];
}

interface Member {
  readonly id: MemberId;
  /** Read its state here; call `Simulation.#awake` to change it. */
  raft: Raft;
  /** Ticks that passed while the member slept, because nothing was due. */
  slept: number;
  readonly disk: Disk;
  outstanding: Persist | undefined;
  applied: number;
  paused: boolean;
}

export interface SimulationOptions {
  readonly random: Random;
  readonly voters: number;

  readonly membership?: boolean;
  readonly raft?: Partial<RaftOptions>;
  /** Chosen at random by default. */
  readonly conditions?: ConditionsName;
  /** Deliberate bugs of the driver, which the invariants must detect. */
  readonly fault?: 'sendBeforeSync' | 'loseTail' | 'forgetVote';
}

/**
 * A cluster on an unreliable network (loss, reordering, duplicates, one-way partitions) with disks that lose or tear
 * unsynced writes. Members pause, crash, join, and are promoted, demoted and removed. Every step is drawn from `random`
 * and checked.
 */
export class Simulation {
  readonly invariants = new Invariants();
  readonly #options: SimulationOptions;
  readonly #random: Random;
  readonly #conditions: Conditions;
  readonly #weightSum: number;
  readonly #members: Map<MemberId, Member>;
  readonly #network: Message[] = [];
  readonly #readFloors = new Map<string, number>();
  #blocked = new Set<string>();
  #slow: MemberId = 0n;
  #healed = false;
  #proposals = 0;
  readonly counts = { reads: 0, snapshots: 0, changes: 0, jointChanges: 0, crashes: 0 };

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#random = options.random;
    this.#conditions = allConditions[options.conditions ?? this.#pick(conditionsNames)];
    this.#weightSum = Object.values(this.#conditions.weights).reduce((sum, weight) => sum + weight, 0);
    const conf = plainConf(memberIds.slice(0, options.voters));
    this.#members = new Map(
      memberIds.map((id) => {
        const disk: Disk = {
          hardState: { term: 0, vote: 0n, commit: 0 },
          snapshot: { index: 0, term: 0, conf },
          entries: [],
        };
        return [
          id,
          { id, disk, raft: this.#boot(id, disk), slept: 0, outstanding: undefined, applied: 0, paused: false },
        ];
      }),
    );
  }
  #boot(id: MemberId, disk: Disk): Raft {
    const entries = disk.entries.filter((entry) => entry.index > disk.snapshot.index);
    return new Raft(
      {
        id,
        electionTicks,
        heartbeatTicks: 1,
        messageBytesMax: this.#conditions.messageBytesMax,
        inflightMessagesMax: 3,
        inflightBytesMax: 100,
        uncommittedBytesMax: 4096,
        preVote: true,
        checkQuorum: true,
        randomInt: (low, high) => randomInt(this.#random, low, high),
        ...this.#options.raft,
      },
      { hardState: disk.hardState, snapshot: disk.snapshot, entries },
    );
  }
  #pick<T>(from: readonly T[]): T {
    return from[randomInt(this.#random, 0, from.length)] as T;
  }
  /** Returns the member that the next fault hits, preferably a leader. */
  #faultTarget(): MemberId {
    const leaders = [...this.#members.values()].filter((member) => member.raft.status().role === 'leader');
    return leaders.length > 0 && this.#chance(0.6) ? this.#pick(leaders).id : this.#pick(memberIds);
  }
  #chance(share: number): boolean {
    return this.#random.next() < share;
  }

  step(): void {
    const member = this.#members.get(this.#pick(memberIds)) as Member;
    let dice = randomInt(this.#random, 0, this.#weightSum);
    const action = actions.find((name) => (dice -= this.#conditions.weights[name]) < 0) ?? 'deliver';
    this.#actions[action](member);
    this.#check(member);
  }
  readonly #actions: Readonly<Record<Action, (member: Member) => void>> = {
    tick: (member) => this.#tick(member),
    deliver: () => this.#deliver(),
    turn: (member) => {
      this.#turn(member);
      this.#turn(this.#members.get(this.#pick(memberIds)) as Member);
    },
    finish: (member) => this.#finish(member),
    propose: (member) => {
      this.#awake(member).propose(Buffer.from(`p${this.#proposals++}`));
    },
    read: (member) => this.#read(member),
    compact: (member) => this.#compact(member),
    crash: () => this.#crash(this.#members.get(this.#faultTarget()) as Member),
    partition: () => this.#partition(),
    transfer: (member) => this.#transfer(member),
    pause: (member) => {
      member.paused = this.#chance(0.25);
    },
    jump: (member) => this.#jump(member),
    change: (member) => this.#proposeChange(member),
  };
  #check(member: Member): void {
    const { elections } = this.invariants;
    this.invariants.checkMember(member.id, member.raft);
    if (elections < this.invariants.elections && !this.#healed && this.#chance(this.#conditions.isolateLeader))
      this.#cutOff(member.id);
  }

  // --- time and network

  /** Moves the member's clock forward, so that it campaigns if it may. */
  #jump(member: Member): void {
    if (!member.paused) for (let i = 0; i < 2 * electionTicks; i++) this.#tickOne(member);
  }
  #tick(member: Member): void {
    for (const one of this.#members.values()) {
      // An isolated member may have a slow clock, so that it considers itself leader for longer.
      if (!one.paused && this.#chance(one.id === this.#slow ? 0.1 : 0.9)) this.#tickOne(one);
      this.#check(one);
    }
    this.#turn(member);
  }
  /** Sleeps through a tick in which nothing is due, as the real loop does. */
  #tickOne(member: Member): void {
    if (member.slept < member.raft.idleTicks) member.slept++;
    else this.#awake(member).tick();
  }
  /** Returns the member's state machine after counting the ticks that it has slept through. */
  #awake(member: Member): Raft {
    member.raft.idle(member.slept);
    member.slept = 0;
    return member.raft;
  }
  #deliver(): void {
    for (let i = randomInt(this.#random, 0, 4); i >= 0; i--) this.#deliverOne();
  }
  #deliverOne(): void {
    if (this.#network.length === 0) return;
    const [message] = this.#network.splice(
      randomInt(this.#random, 0, Math.min(this.#network.length, this.#conditions.disorder)),
      1,
    );
    if (message === undefined) return;
    const lost = this.#chance(this.#conditions.loss) || this.#blocked.has(`${message.from}-${message.to}`);
    // Snapshots use a stream whose end the sender notices, unless it has restarted meanwhile.
    if (message.type === 'snapshot')
      this.#awake(this.#members.get(message.from) as Member).reportSnapshot(message.to, !lost);
    if (lost) return;
    if (this.#chance(0.04)) this.#network.push(message);
    this.#step(message);
  }
  #step(message: Message): void {
    const member = this.#members.get(message.to) as Member;
    this.#awake(member).step(message);
    this.#check(member);
  }
  #partition(): void {
    this.#blocked = new Set();
    this.#slow = 0n;
    if (this.#chance(0.4)) return;
    this.#cutOff(this.#faultTarget());
  }
  #cutOff(victim: MemberId): void {
    this.#blocked = new Set();
    this.#slow = 0n;
    const side = memberIds.filter((id) => id === victim || this.#chance(0.3));
    const oneWay = this.#chance(0.3);
    if (this.#chance(0.5)) this.#slow = victim;
    for (const here of side) {
      for (const there of memberIds.filter((id) => !side.includes(id))) {
        this.#blocked.add(`${here}-${there}`);
        if (!oneWay) this.#blocked.add(`${there}-${here}`);
      }
    }
  }

  // --- the loop that drives one member

  /** Runs one turn of the member's loop. The sync of its writes follows later, or never. */
  #turn(member: Member): void {
    if (member.paused) return;
    const ready = this.#awake(member).ready();
    this.#network.push(...ready.messages);
    for (const read of ready.readStates) {
      const floor = this.#readFloors.get(read.context);
      if (floor === undefined) continue;
      this.counts.reads++;
      if (read.index < floor)
        throw new Error(`stale read: index ${read.index}, but ${floor} was committed when it was asked`);
    }
    if (ready.persist !== undefined) {
      member.outstanding = ready.persist;
      if (this.#options.fault === 'sendBeforeSync')
        this.#network.push(...ready.persist.messages.filter((message) => message.to !== member.id));
    }
    for (const entry of ready.committed) this.#apply(member, entry);
    if (this.#chance(this.#conditions.immediateSync)) this.#finish(member);
  }
  #apply(member: Member, entry: Entry): void {
    if (entry.index !== member.applied + 1)
      throw new Error(`member ${member.id} applied ${entry.index} after ${member.applied}`);
    this.invariants.checkApplied(member.id, entry);
    if (!holds(member.disk, entry))
      throw new Error(`member ${member.id} applied ${entry.index} before its own disk had it`);
    if (entry.type === 'confChange') {
      const change = changeOf(entry.data.toString());
      if (member.raft.checkConfChange(change) === undefined) member.raft.applyConfChange(change);
    }
    member.applied = entry.index;
    member.raft.applied(entry.index);
    this.#check(member);
  }
  #finish(member: Member): void {
    const persist = member.outstanding;
    if (persist === undefined || member.paused) return;
    member.outstanding = undefined;
    this.#write(member.disk, persist);
    if (persist.snapshot !== undefined) {
      member.applied = persist.snapshot.index;
      this.counts.snapshots++;
    }
    this.#network.push(...this.#awake(member).persisted(persist));
    this.#check(member);
  }
  #write(disk: Disk, { snapshot, entries, hardState }: Pick<Persist, 'snapshot' | 'entries' | 'hardState'>): void {
    if (snapshot !== undefined) disk.snapshot = snapshot;
    for (const entry of entries) {
      const kept = disk.entries.filter((one) => one.index < entry.index);
      const before = entry.index - 1 === disk.snapshot.index ? disk.snapshot.term : kept.at(-1)?.term;
      this.invariants.checkWritten(entry, before);
      disk.entries = [...kept, entry];
    }
    if (hardState !== undefined)
      disk.hardState = this.#options.fault === 'forgetVote' ? { ...hardState, vote: 0n } : hardState;
  }

  // --- clients and operators

  #read(member: Member): void {
    const context = `r${this.#readFloors.size}`;
    const floor = this.invariants.highestCommit;
    if (this.#awake(member).readIndex(context) === 'accepted') this.#readFloors.set(context, floor);
  }
  #transfer(member: Member): void {
    if (
      this.#awake(member).transferLeader(this.#pick(memberIds)) === 'refused' ||
      !this.#chance(this.#conditions.isolateLeader)
    )
      return;
    // timeoutNow is delivered, and no message reaches the old leader.
    this.#blocked = new Set(memberIds.map((other) => `${other}-${member.id}`));
  }
  #proposeChange(member: Member): void {
    if (this.#options.membership === false) return;
    const text = this.#drawChange(member.raft.configuration());
    if (
      member.raft.checkConfChange(changeOf(text)) !== undefined ||
      this.#awake(member).propose(Buffer.from(text), 'confChange') !== 'accepted'
    )
      return;
    this.counts.changes++;
    if (text.split(' ').length > 2) this.counts.jointChanges++;
  }
  #drawChange(conf: ConfState): string {
    if (conf.votersOutgoing.length > 0) return '';
    if (this.#chance(0.5))
      return `${this.#pick(['addVoter', 'addVoter', 'addLearner', 'remove'])} ${this.#pick(memberIds)}`;
    const target = memberIds.filter(() => this.#chance(0.5));
    if (target.length === 0) return '';
    const removed = conf.voters
      .filter((id) => !target.includes(id))
      .map((id) => `${this.#pick(['remove', 'addLearner'])} ${id}`);
    return [this.#pick(['auto', 'implicit', 'explicit']), ...target.map((id) => `addVoter ${id}`), ...removed].join(
      ' ',
    );
  }
  #compact(member: Member): void {
    const { applied, disk, raft } = member;
    if (member.outstanding !== undefined || applied <= disk.snapshot.index) return;
    const term = raft.termOf(applied);
    if (term === undefined) return;
    raft.compact(applied - randomInt(this.#random, 0, Math.min(3, applied - disk.snapshot.index)));
    disk.snapshot = { index: applied, term, conf: raft.configuration() };
    if (this.#chance(0.5)) disk.entries = disk.entries.filter((entry) => entry.index > applied);
  }
  #crash(member: Member): void {
    const persist = member.outstanding;
    // The pending write reached the disk in part, in its order: snapshot, entries, hard state.
    if (persist !== undefined && this.#chance(0.5)) {
      const { hardState, ...rest } = persist;
      const kept = persist.entries.slice(0, randomInt(this.#random, 0, persist.entries.length + 1));
      this.#write(
        member.disk,
        kept.length === persist.entries.length && hardState !== undefined && this.#chance(0.5)
          ? persist
          : { ...rest, entries: kept },
      );
    }
    if (this.#options.fault === 'loseTail') member.disk.entries.pop();
    member.outstanding = undefined;
    member.paused = false;
    member.applied = member.disk.snapshot.index;
    member.raft = this.#boot(member.id, member.disk);
    member.slept = 0;
    this.invariants.crashed(member.id);
    this.counts.crashes++;
  }

  // --- convergence

  /**
   * Ends all faults and runs until every member of the cluster has applied the same entries. Throws when that takes too
   * long.
   */
  converge(): void {
    this.#healed = true;
    this.#blocked = new Set();
    for (const member of this.#members.values()) member.paused = false;
    for (let round = 0; round < 1500; round++) {
      for (const member of this.#members.values()) {
        if (round % 3 === 0) this.#tickOne(member);
        this.#turn(member);
        this.#finish(member);
      }
      for (const message of this.#network.splice(0)) {
        this.#step(message);
        if (message.type === 'snapshot')
          this.#awake(this.#members.get(message.from) as Member).reportSnapshot(message.to, true);
      }
      for (const member of this.#members.values()) this.#check(member);
      if (round < 100 || round % 50 !== 0) continue;
      const leader = [...this.#members.values()].find((member) => member.raft.status().role === 'leader');
      if (leader === undefined) continue;
      if (this.#hasConverged(leader)) return;
      if (leader.raft.configuration().votersOutgoing.length > 0)
        this.#awake(leader).propose(Buffer.alloc(0), 'confChange');
      this.#awake(leader).propose(Buffer.from('last'));
    }
    const lines = [...this.#members.values()].map(
      ({ id, raft, applied }) =>
        `${id}: ${JSON.stringify([raft.status(), raft.configuration(), raft.describeProgress(), applied], (_, value: unknown) => (typeof value === 'bigint' ? Number(value) : value))}`,
    );
    throw new Error(`the members do not converge:\n${lines.join('\n')}`);
  }
  #hasConverged(leader: Member): boolean {
    const conf: ConfState = leader.raft.configuration();
    if (conf.votersOutgoing.length > 0 || !this.invariants.history.includes('normal last')) return false;
    return [...conf.voters, ...conf.learners].every(
      (id) => this.#members.get(id)?.applied === this.invariants.highestCommit,
    );
  }
}

function holds(disk: Disk, entry: Entry): boolean {
  return (
    disk.snapshot.index >= entry.index ||
    disk.entries.some((held) => held.index === entry.index && held.term === entry.term)
  );
}
