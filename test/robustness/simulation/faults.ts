import type { Cluster } from './cluster.ts';
import type { SimMember } from './member.ts';
import { damageFiles, lateSnapshots, replaceLost } from './file-faults.ts';
import { addMember, isKnown, removeMember, replaceMember } from './member-changes.ts';
import type { World } from './world.ts';

type Fault = (cluster: Cluster, faults: Faults) => void;

const kinds = {
  partition,
  isolate,
  blockOneWay,
  loseMessages,
  kill,
  powerCut,
  everybodyDown,
  pause,
  diskFull,
  slowDisk,
  slowApply,
  fallBehind,
  failedSync,
  clockJump,
  transferLeader,
  addMember,
  removeMember,
  replaceMember,
  blockIncoming,
  starve,
  damageDisk,
  deposedSender,
  secondProcess,
  cleanRestart,
  crashWhileStarting,
} as const satisfies Record<string, Fault>;
export type FaultKind = keyof typeof kinds;
export const faultKinds = Object.keys(kinds) as FaultKind[];

/**
 * Schedules the faults of a run. Each seed draws the kinds of faults and their frequency, so that seeds test different
 * conditions.
 */
export class Faults {
  readonly cluster: Cluster;
  readonly #enabled: readonly FaultKind[];
  readonly #meanMs: number;
  readonly counts = new Map<FaultKind, number>();
  /** The time at which each member was last resumed. */
  readonly resumedAt = new Map<SimMember, number>();
  #over = false;
  #quietUntil = 0;
  constructor(cluster: Cluster, enabled: readonly FaultKind[], meanMs: number) {
    this.cluster = cluster;
    this.#enabled = enabled;
    this.#meanMs = meanMs;
    this.#later();
    if (enabled.includes('damageDisk')) this.#replace();
  }
  get world(): World {
    return this.cluster.world;
  }
  /** Returns true when `kind` is the only enabled one. */
  only(kind: FaultKind): boolean {
    return this.#enabled.every((one) => one === kind);
  }

  #later(): void {
    if (this.#enabled.length === 0) return;
    this.world.after(this.world.between(0.1, 2) * this.#meanMs, this.world.root, 'fault', () => {
      if (this.#over) return;
      const kind = this.world.pick(this.#enabled);
      this.world.trace.note(this.world.now, `fault ${kind}`);
      this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
      kinds[kind](this.cluster, this);
      this.#later();
    });
  }
  /** Undoes a fault after a random time; `end` undoes all at once. */
  until(lowMs: number, highMs: number, undo: () => void): void {
    this.world.after(this.world.between(lowMs, highMs), this.world.root, 'mend', () => {
      if (!this.#over) undo();
    });
  }

  /** Ends all faults and starts all members. */
  end(): void {
    this.#over = true;
    const { cluster } = this;
    cluster.network.heal();
    cluster.network.behaviour = { loss: 0, duplicates: 0, late: 0, lateMs: 0, baseMs: 0.5 };
    for (const member of cluster.members) {
      Object.assign(member.disk.behaviour, { full: false, slowMs: 0, failNextSync: false });
      member.applyMs = cluster.applyMs;
      member.resume();
    }
    this.revive();
  }
  /** Returns true at most once in a few seconds: members must be able to apply a burst of writes before the next. */
  mayBurst(intervalMs: number): boolean {
    if (this.world.now < this.#quietUntil) return false;
    this.#quietUntil = this.world.now + intervalMs;
    return true;
  }
  /** Replaces members that do not start, as long as there are any. */
  #replace(): void {
    this.world.after(500, this.world.root, 'replace', () => {
      replaceLost(this.cluster);
      if (!this.#over) {
        for (const member of this.cluster.members)
          if (!member.joined && isKnown(this.cluster, member)) {
            member.joined = true;
            member.start();
          }
        this.#replace();
      }
    });
  }
  /** Starts the members that are down, and those that were added although the response to the proposal was lost. */
  revive(): void {
    replaceLost(this.cluster);
    for (const member of this.cluster.members) member.joined ||= isKnown(this.cluster, member);
    for (const member of this.cluster.members) if (!member.removed && member.joined) member.start();
  }
  /** Returns a running member, if there is one. */
  running(): SimMember | undefined {
    const up = this.cluster.members.filter((member) => member.process !== undefined);
    return up.length === 0 ? undefined : this.world.pick(up);
  }
}

function everyone(cluster: Cluster): number[] {
  return [
    ...cluster.members.map((member) => member.number),
    ...cluster.kv.map((client) => client.life.owner),
    ...cluster.leaseClients.map((client) => client.life.owner),
    ...cluster.watchers.map((watcher) => watcher.life.owner),
    ...cluster.lockClients.map((client) => client.life.owner),
    ...cluster.guests.map((guest) => guest.life.owner),
  ];
}

function cut(cluster: Cluster, faults: Faults, side: (process: number) => boolean, oneDirection: boolean): void {
  const undo: (() => void)[] = [];
  for (const from of everyone(cluster))
    for (const to of everyone(cluster))
      if (side(from) !== side(to) && (!oneDirection || side(from))) undo.push(cluster.network.block(from, to));
  faults.until(300, 6000, () => {
    for (const one of undo) one();
  });
}

function partition(cluster: Cluster, faults: Faults): void {
  const sides = new Map(everyone(cluster).map((process) => [process, cluster.world.chance(0.5)]));
  cut(cluster, faults, (process) => sides.get(process) === true, false);
}
function isolate(cluster: Cluster, faults: Faults): void {
  const isolated = cluster.world.chance(0.6) ? (cluster.leader ?? faults.running()) : faults.running();
  // Most of its clients are isolated with it, because they could get stale reads.
  const itsClients = new Set(
    cluster.kv.filter((client) => client.member === isolated?.number).map((client) => client.life.owner),
  );
  const isolatedClients = new Set(
    everyone(cluster).filter((process) => process >= 100 && cluster.world.chance(itsClients.has(process) ? 0.8 : 0.2)),
  );
  cut(cluster, faults, (process) => process === isolated?.number || isolatedClients.has(process), false);
}
function blockOneWay(cluster: Cluster, faults: Faults): void {
  const source = faults.running()?.number;
  cut(cluster, faults, (process) => process === source, true);
}
function loseMessages(cluster: Cluster, faults: Faults): void {
  const { world, network } = cluster;
  network.behaviour = {
    loss: world.between(0, 0.3),
    duplicates: world.between(0, 0.15),
    late: world.between(0, 0.4),
    lateMs: world.pick([20, 200, 1500]),
    baseMs: world.pick([0.5, 5, 30]),
  };
  faults.until(500, 5000, () => {
    network.behaviour = { loss: 0, duplicates: 0, late: 0, lateMs: 0, baseMs: 0.5 };
  });
}
function kill(cluster: Cluster, faults: Faults): void {
  crash(faults, cluster.world.chance(0.4) ? cluster.leader : faults.running(), 'process');
}
function powerCut(cluster: Cluster, faults: Faults): void {
  crash(faults, cluster.world.chance(0.4) ? cluster.leader : faults.running(), 'power');
}
function everybodyDown(cluster: Cluster, faults: Faults): void {
  for (const member of cluster.members) if (member.process !== undefined) crash(faults, member, 'power');
}
function crash(faults: Faults, member: SimMember | undefined, kind: 'process' | 'power' | 'stop'): void {
  if (member?.life === undefined) return;
  if (kind === 'stop') member.stop();
  else member.crash(kind);
  faults.until(20, 3000, () => {
    if (!member.removed) member.start();
  });
}
function cleanRestart(_cluster: Cluster, faults: Faults): void {
  crash(faults, faults.running(), 'stop');
}
/** Ends a process while it repairs and replays the log of the previous one. */
function crashWhileStarting({ world }: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  const crashKinds = ['process', 'power'] as const;
  member.crash(world.pick(crashKinds));
  member.start();
  faults.until(0, world.pick([2, 20]), () => crash(faults, member, world.pick(crashKinds)));
}
/** Simulates a pod replacement: the new process starts before the old one has exited. */
function secondProcess({ world }: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  if (world.chance(0.3)) {
    member.crash('process');
    member.start();
  }
  member.startAnother();
  const how = world.pick(['process', 'stop'] as const);
  faults.until(20, 2000, () => crash(faults, member, how));
}
function pause(_cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  member?.pause();
  faults.until(100, 5000, () => member?.resume());
}
/** Longer than an election timeout, and shorter than the time after which a leader without responses steps down. */
const starvedMaxMs = 2300;
/** Followers tolerate this time without heartbeats. */
const leaderStarvedMaxMs = 600;
const leaderRunMinMs = 300;
/**
 * Simulates an overloaded host. Followers get no CPU time for seconds, and the leader for less than the election
 * timeout.
 */
function starve(cluster: Cluster, faults: Faults): void {
  const { world, leader, safety } = cluster;
  if (leader === undefined || cluster.members.some((member) => member.process?.server.status.leader !== leader.id))
    return;
  safety.leaderStays = faults.only('starve');
  for (const member of cluster.members) {
    if (
      member.life?.paused !== false ||
      (member === leader && world.now - (faults.resumedAt.get(member) ?? -Infinity) < leaderRunMinMs)
    )
      continue;
    member.pause();
    faults.until(50, member === leader ? leaderStarvedMaxMs : starvedMaxMs, () => {
      faults.resumedAt.set(member, world.now);
      member.resume();
    });
  }
}
function diskFull(cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  member.disk.behaviour.full = true;
  faults.until(500, 5000, () => {
    member.disk.behaviour.full = false;
    faults.revive();
    faults.until(100, 1000, () => cluster.disarm());
  });
}
function slowDisk(cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  member.disk.behaviour.slowMs = cluster.world.pick([10, 100, 800]);
  faults.until(500, 5000, () => {
    member.disk.behaviour.slowMs = 0;
  });
}
/** Makes a member apply entries as slowly as large transactions, so that it falls behind. */
function slowApply(cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member !== undefined) slowDown(cluster, faults, member);
}
function slowDown(cluster: Cluster, faults: Faults, member: SimMember): void {
  member.applyMs = cluster.world.pick([2, 4, 20]);
  faults.until(500, 6000, () => {
    member.applyMs = cluster.applyMs;
  });
}
/**
 * Kills a member between two bursts of writes. After the restart it receives messages while it works through a backlog,
 * and gets a snapshot if the leader has compacted its log.
 */
function fallBehind(cluster: Cluster, faults: Faults): void {
  if (!faults.mayBurst(faults.only('fallBehind') ? 1200 : 4000)) return;
  const member = cluster.members
    .filter((one) => one.process !== undefined)
    .sort((a, b) => b.snapshotCount - a.snapshotCount)[0];
  cluster.burst();
  faults.until(200, 600, () => {
    crash(faults, member, 'process');
    if (member !== undefined) slowDown(cluster, faults, member);
    cluster.burst();
  });
}
/** Blocks all messages from the other members to one: it falls behind, while its clients can still reach it. */
function blockIncoming(cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  const undo = cluster.members
    .filter((other) => other !== member)
    .map((other) => cluster.network.block(other.number, member.number));
  faults.until(1000, 8000, () => {
    for (const one of undo) one();
  });
}
function damageDisk(cluster: Cluster, faults: Faults): void {
  const member = damageFiles(cluster, faults.running());
  faults.until(20, 1000, () => member?.start());
}
function deposedSender(cluster: Cluster, faults: Faults): void {
  if (faults.mayBurst(4000)) lateSnapshots(cluster, (lowMs, highMs, work) => faults.until(lowMs, highMs, work));
}
function failedSync(_cluster: Cluster, faults: Faults): void {
  const member = faults.running();
  if (member === undefined) return;
  member.disk.behaviour.failNextSync = true;
  faults.until(200, 2000, () => {
    member.disk.behaviour.failNextSync = false;
    faults.revive();
  });
}
function clockJump(cluster: Cluster, faults: Faults): void {
  faults.running()?.jumpWallClock(cluster.world.pick([-3_600_000, -10_000, -500, 500, 10_000, 3_600_000]));
}
function transferLeader(cluster: Cluster, faults: Faults): void {
  const target = faults.running();
  const leader = cluster.leader?.process;
  if (target !== undefined && leader !== undefined && !leader.life.paused)
    cluster.world.enter(leader.life, 'transfer', () => leader.server.node.transferLeader(target.id));
}
