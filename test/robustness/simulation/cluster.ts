import { computeMemberId, initialMembersOf, type InitialMembers } from '../../../pkg/etcd/snapshot/membership.ts';
import type { MemberId } from '../../../pkg/etcd/raft/types.ts';
import { put } from '../../../pkg/etcd/rpc/kv-put.ts';
import { alarm } from '../../../pkg/etcd/rpc/maintenance-alarm.ts';
import { Administrator } from './administrator.ts';
import { Caller } from './caller.ts';
import { KvClient } from './client.ts';
import { ClientChecks } from './client-checks.ts';
import { LeaseChecks } from './lease-checks.ts';
import { Guest } from './guest.ts';
import { LeaseClient } from './lease-client.ts';
import { LockChecks, LockClient } from './lock-client.ts';
import { leaseTtlMin, SimMember, type MemberSettings, type Tampering } from './member.ts';
import { Model } from './model.ts';
import { Network } from './network.ts';
import { ClusterObserver } from './observer.ts';
import { Safety } from './safety.ts';
import type { ClientEnvironment } from './environment.ts';
import { Watcher } from './watcher.ts';
import type { Life, World } from './world.ts';

export interface ClusterOptions {
  readonly initialMembers: number;
  readonly kvClients: number;
  /** One of them only reads. */
  readonly reader: boolean;
  readonly leaseClients: number;
  readonly watchers: number;
  readonly lockClients: number;
  /** The number of clients that attempt forbidden calls. If set, auth is enabled early in the run. */
  readonly guests: number;
  /** Mean pause of a client between two calls. */
  readonly thinkMs: number;
  /** The time that a member takes to apply an entry, unless it is slow. */
  readonly applyMs: number;
  readonly settings: MemberSettings;
  readonly tampering: Tampering;
}

const token = 'simulation';
const burstWrites = 70;

/** The members, their clients and the checks. */
export class Cluster implements ClientEnvironment {
  readonly world: World;
  readonly network: Network;
  readonly model = new Model(leaseTtlMin);
  readonly safety: Safety;
  readonly leases: LeaseChecks;
  readonly checks: ClientChecks;
  readonly observer: ClusterObserver;
  readonly initialMembers: number;
  readonly thinkMs: number;
  readonly applyMs: number;
  readonly members: SimMember[] = [];
  readonly kv: KvClient[] = [];
  readonly leaseClients: LeaseClient[] = [];
  readonly watchers: Watcher[] = [];
  readonly locks: LockChecks;
  readonly lockClients: LockClient[] = [];
  readonly guests: Guest[] = [];
  /** Clients start no new calls. */
  quiet = false;
  readonly #options: ClusterOptions;
  readonly #byId = new Map<MemberId, SimMember>();
  readonly #initialCluster: InitialMembers;
  readonly #clientLives = new Map<number, Life>();

  constructor(world: World, options: ClusterOptions) {
    this.world = world;
    this.#options = options;
    this.initialMembers = options.initialMembers;
    this.thinkMs = options.thinkMs;
    this.applyMs = options.applyMs;
    this.network = new Network(world, (process) => this.#lifeOf(process));
    this.safety = new Safety(world);
    this.leases = new LeaseChecks(world);
    this.locks = new LockChecks(world);
    this.checks = new ClientChecks(world, this.model);
    this.observer = new ClusterObserver(world, this.safety, this.model, this.leases);
    this.#initialCluster = initialMembersOf(
      new Map(Array.from({ length: options.initialMembers }, (_, i) => [`m${i + 1}`, [urlOf(i + 1)]])),
      token,
    );
    this.safety.found(options.initialMembers);
    for (let number = 1; number <= options.initialMembers; number++) this.#add(number, this.#initialCluster);
    for (const member of this.members) world.after(world.between(0, 300), world.root, 'start', () => member.start());
    for (let i = 0; i < options.kvClients; i++) this.kv.push(new KvClient(this, 100 + i, i === 0 && options.reader));
    for (let i = 0; i < options.leaseClients; i++) this.leaseClients.push(new LeaseClient(this, 200 + i));
    for (let i = 0; i < options.watchers; i++) this.watchers.push(new Watcher(this, 300 + i, this.#range(i)));
    for (let i = 0; i < options.lockClients; i++)
      this.lockClients.push(
        new LockClient(this, 500 + i, this.locks, options.guests > 0 ? ['grpc'] : ['grpc', 'http']),
      );
    if (options.guests === 0) return;
    const administrator = new Administrator(this, 600);
    for (let i = 0; i < options.guests; i++) this.guests.push(new Guest(this, 601 + i, administrator));
  }

  /** Registers a client, so that messages can reach it. */
  admit(client: Life): void {
    this.#clientLives.set(client.owner, client);
  }
  member(number: number): SimMember | undefined {
    return this.members[number - 1];
  }
  /** Returns any member that was not removed; its process may be down. */
  someMember(): number {
    const there = this.members.filter((member) => !member.removed);
    return this.world.pick(there).number;
  }
  get leader(): SimMember | undefined {
    const leading = this.members.filter((member) => member.process?.server.isLeader === true);
    return leading.sort((a, b) => (b.process?.server.status.term ?? 0) - (a.process?.server.status.term ?? 0))[0];
  }
  /** Creates a member with an empty disk. It must be added to the cluster before it starts. */
  prepareMember(): SimMember {
    return this.#add(this.members.length + 1, { clusterId: this.#initialCluster.clusterId, members: [] });
  }
  peerUrl(member: SimMember): string {
    return urlOf(member.number);
  }

  /** Checks the member that ran in the last step. */
  touched(): void {
    const { owner } = this.world.ran;
    if (owner === 0 || owner >= 100) return;
    const member = this.member(owner);
    if (member !== undefined) this.observer.touched(member);
  }

  /** Makes a final write. */
  writeLast(done: () => void, failed: () => void): void {
    const request = { key: Buffer.from('last'), value: Buffer.from(String(this.world.now)) };
    new Caller(this, 400).call('last', put, request, (answer) => {
      if (answer.kind === 'answered') done();
      else if (answer.kind === 'refused' && answer.code === 'noSpace') this.disarm(failed);
      else failed();
    });
  }
  /** Writes many keys at once, and does not wait for any. */
  burst(): void {
    const writer = new Caller(this, 402);
    for (let i = 0; i < burstWrites; i++)
      writer.call('burst', put, { key: Buffer.from(`m${i % 10}`), value: Buffer.from(String(i)) }, () => undefined);
  }
  /** Disarms the NOSPACE alarms. */
  disarm(done: () => void = () => undefined): void {
    new Caller(this, 401).call('disarm', alarm, { action: 'DEACTIVATE', alarm: 'NOSPACE', memberID: '0' }, done);
  }
  /** Returns true when all members have applied all entries. */
  agrees(): boolean {
    const here = this.members.filter((member) => member.joined && !member.removed);
    const applied = this.observer.lastApplied;
    return here.every(
      (member) => member.process?.server.appliedIndex === applied && member.process.server.status.commit === applied,
    );
  }
  describe(): string {
    return this.members
      .map((member) => {
        const server = member.process?.server;
        if (server === undefined)
          return `${member.number}: ${member.removed ? 'removed' : member.joined ? 'down' : 'never joined'}`;
        const { role, term, leader, commit, lastIndex } = server.status;
        return `${member.number}: ${role} term ${term} leader ${leader === 0n ? 'none' : this.#byId.get(leader)?.number} applied ${server.appliedIndex} commit ${commit} last ${lastIndex}`;
      })
      .join('; ');
  }

  #add(number: number, initialMembers: InitialMembers): SimMember {
    const { world, network, observer } = this;
    const { settings, tampering, applyMs } = this.#options;
    const id = computeMemberId([urlOf(number)], token);
    const member = new SimMember(number, id, initialMembers, {
      world,
      network,
      observer,
      // A member that takes fewer snapshots than the leader starts with a backlog, and then gets one from the leader.
      settings: world.chance(0.3) ? { ...settings, snapshotCount: world.pick([8, 10_000]) } : settings,
      tampering,
      peer: (one) => this.#byId.get(one),
      others: (one) => this.members.filter((other) => other !== one),
    });
    member.applyMs = applyMs;
    this.members.push(member);
    this.#byId.set(id, member);
    this.safety.add(number, id);
    return member;
  }
  #lifeOf(process: number): Life | undefined {
    return process >= 100 ? this.#clientLives.get(process) : this.member(process)?.life;
  }
  #range(i: number): {
    readonly from: string;
    readonly to: string;
    readonly withPrevious: boolean;
    readonly noPut: boolean;
    readonly noDelete: boolean;
  } {
    const { world } = this;
    const filters = { withPrevious: world.chance(0.6), noPut: world.chance(0.1), noDelete: world.chance(0.1) };
    const [from, to] =
      i === 0
        ? ['a', 'zz']
        : world.pick([
            ['a', 'b'],
            ['b', 'c'],
            ['c0', 'c0\0'],
            ['l', 'm'],
            ['a', 'd'],
            ['b1', 'b1\0'],
          ]);
    return { from: from as string, to: to as string, ...filters };
  }
}

function urlOf(number: number): string {
  return `http://m${number}.sim:2380`;
}
