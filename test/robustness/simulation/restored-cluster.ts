import { must } from '../../../pkg/base/assert.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import type { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import { computeMemberId, initialMembersOf, type InitialMembers } from '../../../pkg/etcd/snapshot/membership.ts';
import { raiseRestored } from '../../../pkg/etcd/server/restored-revision.ts';
import { DatabaseFormat } from '../../../pkg/etcd/snapshot/database-format.ts';
import type { MemberState } from '../../../pkg/etcd/snapshot/member-state.ts';
import { restoreDirectory } from '../../../pkg/etcd/snapshot/restore-directory.ts';
import type { MemberId } from '../../../pkg/etcd/raft/types.ts';
import { SimMember, type Process, type Tampering } from './member.ts';
import { Network } from './network.ts';
import { digestOfState } from './observer.ts';
import { Life, type World } from './world.ts';

const token = 'restored';
/** The value in kubeadm's manifest. */
const bumpRevision = 1_000_000_000;
/** The maximum clock skew between two nodes. */
export const skewMaxMs = 1000;
const settings = { snapshotCount: 30, catchUpEntries: 5, segmentBytes: 8192, quotaBytes: 2 ** 31, preVote: true };

const urlOf = (number: number): string => `http://m${number}.sim:2380`;

/** Three members between two restores. They have new disks, and start from the same snapshot or empty. */
export class RestoredCluster {
  readonly world: World;
  readonly network: Network;
  readonly members: readonly SimMember[];
  /** The time by which all members have started. */
  readonly begunAt: number;
  /** The members that have bumped their revision, after which they open the client port. */
  readonly #serving = new Set<EtcdServer>();
  #disturbed = true;
  constructor(world: World, snapshot: MemberState | undefined, tampering: Tampering) {
    this.world = world;
    this.network = new Network(world, (number) => this.members[number - 1]?.life);
    const initial = initialMembersOf(new Map([1, 2, 3].map((number) => [`m${number}`, [urlOf(number)]])), token);
    const byId = new Map<MemberId, SimMember>();
    this.members = [1, 2, 3].map((number) => {
      const member = this.#member(number, initial, byId, tampering);
      byId.set(member.id, member);
      member.wallOffsetMs = world.between(-0.5, 0.5) * skewMaxMs;
      return member;
    });
    // An administrator restores one node after another.
    const delays = this.members.map(() => world.between(0, world.pick([100, 3000])));
    if (world.chance(0.05)) delays[world.int(0, 3)] = world.between(60_000, 120_000);
    for (const [i, member] of this.members.entries())
      world.after(must(delays[i], 'a delay for each member'), world.root, 'begin', () =>
        snapshot === undefined ? member.start() : this.#restore(member, initial, snapshot),
      );
    this.begunAt = world.now + Math.max(...delays);
    this.#disturb();
    this.#write();
  }

  /** The process of a member, if it serves clients. */
  serving(member: SimMember | undefined): Process | undefined {
    const process = member?.process;
    return process !== undefined && this.#serving.has(process.server) ? process : undefined;
  }
  /** Stops the faults and the writes. */
  calm(): void {
    this.#disturbed = false;
    for (const member of this.members) member.start();
  }
  /** Stops all processes. */
  end(): void {
    this.#disturbed = false;
    for (const member of this.members) member.crash('power');
  }
  /** Returns the state that all members hold, or undefined while they differ in what they have applied. */
  agreed(): MemberState | undefined {
    const processes = this.members.map((member) => this.serving(member));
    const [first, ...others] = processes.map((process) => process?.server);
    if (first === undefined || first.status.commit !== first.appliedIndex) return undefined;
    if (others.some((server) => server?.appliedIndex !== first.appliedIndex)) return undefined;
    const state = first.captureState();
    if (
      others.some(
        (server) => digestOfState(must(server, 'a member that serves').captureState()) !== digestOfState(state),
      )
    )
      this.world.fail('restored-alike', `the members hold different data after entry ${first.appliedIndex}`);
    return state;
  }

  #member(number: number, initial: InitialMembers, byId: Map<MemberId, SimMember>, tampering: Tampering): SimMember {
    const { world, network } = this;
    return new SimMember(number, computeMemberId([urlOf(number)], token), initial, {
      world,
      network,
      settings,
      tampering,
      observer: {
        booted: () => undefined,
        watchDisk: () => undefined,
        watchServer: (member, server) => this.#raise(member, server),
        sent: () => undefined,
        mayDie: () => false,
      },
      peer: (id) => byId.get(id),
      others: (one) => this.members.filter((other) => other !== one),
    });
  }
  /** Bumps the revision before serving clients, as EtcdMember does. */
  #raise(member: SimMember, server: EtcdServer): void {
    const { signal } = new AbortController();
    this.world.after(0, must(member.life, 'a process that starts'), 'raise', () => {
      raiseRestored(server, bumpRevision, { signal }).then(
        () => this.#serving.add(server),
        (cause: unknown) =>
          this.world.fail('no-crash', `cannot bump the revision of member ${member.number}: ${String(cause)}`, cause),
      );
    });
  }
  #restore(member: SimMember, initialMembers: InitialMembers, snapshot: MemberState): void {
    const { world } = this;
    const tool = new Life(member.number, 0);
    const files = member.disk.mount(tool);
    // A restore has no option for the segment size, and allocating 64 MiB in memory is slow.
    const { prepare } = files;
    files.prepare = (path, size) => prepare(path, Math.min(size, settings.segmentBytes));
    world.after(0, tool, 'restore', () => {
      restoreDirectory(snapshot, {
        dataDirectory: '/data',
        files,
        memberId: member.id,
        initialMembers,
        format: new DatabaseFormat(() => Promise.resolve()),
        logger: silentLogger,
        bumpRevision,
      }).then(
        () => {
          tool.alive = false;
          member.start();
        },
        (cause: unknown) => world.fail('no-crash', `the snapshot cannot be restored: ${String(cause)}`, cause),
      );
    });
  }
  #write(): void {
    const { world } = this;
    world.after(world.between(20, 250), world.root, 'write', () => {
      if (!this.#disturbed) return;
      const process = this.serving(world.pick(this.members));
      const key = Buffer.from(`k${world.int(0, 12)}`);
      const request = world.chance(0.7)
        ? { put: { key, value: Buffer.from(String(world.now)) } }
        : { delete_range: { key } };
      if (process !== undefined)
        world.after(0, process.life, 'write', () => void process.server.propose(request).catch(() => undefined));
      this.#write();
    });
  }
  #disturb(): void {
    const { world } = this;
    world.after(world.between(500, 4000), world.root, 'fault', () => {
      if (!this.#disturbed) return;
      const member = world.pick(this.members);
      if (member.process !== undefined) {
        member.crash(world.pick(['process', 'power']));
        world.after(world.between(20, 1500), world.root, 'mend', () => {
          if (this.#disturbed) member.start();
        });
      }
      this.#disturb();
    });
  }
}
