import { must } from '../../../pkg/base/assert.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import type { DirectoryLock, DirectorySockets } from '../../../pkg/base/files/socket-lock.ts';
import { announceWhenFree } from '../../../pkg/etcd/directory-lock.ts';
import { silenceMaxMs } from '../../../pkg/etcd/peer/snapshot-progress.ts';
import type { Message, MemberId } from '../../../pkg/etcd/raft/types.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { Access } from '../../../pkg/etcd/rpc/access.ts';
import type { RpcMember } from '../../../pkg/etcd/rpc/member.ts';
import { RpcCounters } from '../../../pkg/etcd/rpc/rpc-counters.ts';
import { EventEncoder } from '../../../pkg/etcd/rpc/watch-encoding.ts';
import { RunningClock } from '../../../pkg/etcd/running-clock.ts';
import { identityInLog } from '../../../pkg/etcd/server/bootstrap.ts';
import { openDisk, type OpenedDisk } from '../../../pkg/etcd/server/disk.ts';
import { watchDiskSpace } from '../../../pkg/etcd/server/disk-space.ts';
import { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import { AtLeader } from '../../../pkg/etcd/server/leader-forwarding.ts';
import { LeaderLeases } from '../../../pkg/etcd/server/leader-leases.ts';
import type { InitialMembers } from '../../../pkg/etcd/snapshot/membership.ts';
import type { MessageTransport } from '../../../pkg/etcd/server/raft-node.ts';
import { RequestIds } from '../../../pkg/etcd/server/request-id.ts';
import { DatabaseFormat } from '../../../pkg/etcd/snapshot/database-format.ts';
import { createRules } from '../../../pkg/etcd/optional-services.ts';
import { SimpleTokens } from '../../../pkg/etcd/token/simple-tokens.ts';
import { SnapshotError } from '../../../pkg/etcd/snapshot/member-state.ts';
import { SnapshotDirectory } from '../../../pkg/etcd/snapshot/snapshot-directory.ts';
import type { FileSystem } from '../../../pkg/etcd/wal/file-system.ts';
import { WalError } from '../../../pkg/etcd/wal/errors.ts';
import { walExists } from '../../../pkg/etcd/wal/wal.ts';
import { ClientListeners } from './client-listeners.ts';
import { SimSockets } from './directory-sockets.ts';
import { SimDisk } from './disk.ts';
import { leaseStream } from './lease-stream.ts';
import type { Network } from './network.ts';
import { collect, interrupted, takeSnapshot } from './snapshot-transfer.ts';
import { Life, MemberClock, type World } from './world.ts';

export const tickMs = 100;
export const electionTicks = 10;
/** The value that kubeadm configures. */
const heartbeatTicks = 2;
/** The shortest lease that the server grants, in seconds. */
export const leaseTtlMin = Math.ceil((3 * electionTicks * tickMs) / 2 / 1000);
/** The largest relative error of a member's monotonic clock. */
export const clockDrift = 0.03;
/** Share of the snapshots between members whose transfer is interrupted. */
const snapshotsBroken = 0.2;
/** The lifetime of an unused token. Upstream's is five minutes. */
export const tokenTtlMs = 4000;

export interface MemberSettings {
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
  readonly segmentBytes: number;
  readonly quotaBytes: number;
  readonly preVote: boolean;
}

/** The parts of a running member process. */
export interface Process {
  readonly life: Life;
  readonly lock: DirectoryLock;
  readonly clock: MemberClock;
  /** Stops while the process gets no CPU time. */
  readonly running: RunningClock;
  readonly disk: OpenedDisk;
  readonly snapshots: SnapshotDirectory;
  readonly server: EtcdServer;
  readonly rpc: RpcMember;
  readonly encoder: EventEncoder;
  /** The gRPC and gateway handlers. */
  readonly clients: () => ClientListeners;
}

/** Hooks that change the parts of a member before they are used, for deliberate bugs. */
export interface Tampering {
  /** Changes how a process sees others that use its directory. */
  sockets?: (sockets: DirectorySockets) => void;
  /** Changes what the member sees of its disk when it starts. */
  files?: (files: FileSystem) => void;
  /** Changes the state that was read from disk. */
  restored?: (disk: OpenedDisk, member: SimMember) => OpenedDisk;
  /** Changes the log, above the point where the checks observe it. */
  wal?: (disk: OpenedDisk, member: SimMember) => void;
  server?: (server: EtcdServer, member: SimMember) => void;
  message?: (message: Message, member: SimMember) => readonly Message[];
}

/** Observes the members for the checks. */
export interface Observer {
  booted(member: SimMember, disk: OpenedDisk): void;
  watchDisk(member: SimMember, disk: OpenedDisk): void;
  watchServer(member: SimMember, server: EtcdServer): void;
  sent(member: SimMember, message: Message): void;
  /** Reports whether a member may exit for this reason. */
  mayDie(member: SimMember, cause: unknown): boolean;
}

export interface MemberEnvironment {
  readonly world: World;
  readonly network: Network;
  readonly observer: Observer;
  readonly settings: MemberSettings;
  readonly tampering: Tampering;
  readonly peer: (id: MemberId) => SimMember | undefined;
  /** Returns all other members. */
  readonly others: (member: SimMember) => readonly SimMember[];
}

/** One member across restarts: the real server with a simulated disk, network and clock. */
export class SimMember {
  readonly number: number;
  readonly id: MemberId;
  readonly disk: SimDisk;
  readonly #environment: MemberEnvironment;
  readonly #initialMembers: InitialMembers;
  #lives = 0;
  #hasBegun = false;
  #life: Life | undefined;
  /** A second process, which waits until the first has exited. */
  #waiting: Life | undefined;
  readonly #sockets: SimSockets;
  process: Process | undefined;
  /** It is an initial member, or was added to the cluster. */
  joined: boolean;
  /** It was removed from the cluster. */
  removed = false;
  /** It does not start from its damaged disk, and must be replaced. */
  isLost = false;
  wallOffsetMs = 0;
  /** The time that it takes to apply an entry. */
  applyMs = 0;
  constructor(number: number, id: MemberId, initialMembers: InitialMembers, environment: MemberEnvironment) {
    this.number = number;
    this.id = id;
    this.#initialMembers = initialMembers;
    this.joined = initialMembers.members.length > 0;
    this.#environment = environment;
    this.disk = new SimDisk(environment.world);
    this.#sockets = new SimSockets(environment.world);
  }
  get snapshotCount(): number {
    return this.#environment.settings.snapshotCount;
  }
  /** The process that uses the disk; undefined while none runs. */
  get life(): Life | undefined {
    return this.#life;
  }

  /** Starts the process, unless it runs. */
  start(): void {
    if (this.#life === undefined && !this.isLost) this.#life = this.#launch();
  }
  /** Starts a second process on the same disk, as when a pod is replaced before it has terminated. */
  startAnother(): void {
    if (this.#life !== undefined) this.#waiting ??= this.#launch();
  }
  #launch(): Life {
    const life = new Life(this.number, ++this.#lives);
    this.#environment.world.after(0, life, 'start', () => {
      this.#boot(life).catch((cause: unknown) => this.#bootFailed(life, cause));
    });
    return life;
  }
  /** Kills the process, or cuts the power. A waiting process takes over unless the power is cut. */
  crash(kind: 'process' | 'power'): void {
    const { world } = this.#environment;
    world.trace.note(world.now, `crash ${kind}`, this.number);
    const goesOn = kind === 'process' && !this.removed && !this.isLost;
    for (const life of goesOn ? [this.#life] : [this.#life, this.#waiting]) {
      if (life === undefined) continue;
      life.alive = false;
      this.#sockets.end(life);
    }
    this.#life = goesOn ? this.#waiting : undefined;
    this.#waiting = undefined;
    this.process = undefined;
    this.disk.crash(kind);
  }
  /** Stops the process as a signal does: it writes what is pending, and then unlocks its directory. */
  stop(): void {
    const { process } = this;
    if (process === undefined) return;
    const { life, server, lock } = process;
    this.#environment.world.after(0, life, 'stop', () => {
      server
        .stop()
        .then(() => lock.release())
        .then(
          () => {
            if (life.alive) this.crash('process');
          },
          (cause: unknown) => this.#died(life, cause),
        );
    });
  }
  pause(): void {
    if (this.#life !== undefined) this.#life.paused = true;
  }
  resume(): void {
    if (this.#life !== undefined) this.#environment.world.resume(this.#life);
  }
  jumpWallClock(deltaMs: number): void {
    this.wallOffsetMs += deltaMs;
    if (this.process !== undefined) this.process.clock.wallOffsetMs = this.wallOffsetMs;
  }

  async #boot(life: Life): Promise<void> {
    const { world, settings, observer, tampering } = this.#environment;
    const wall = new MemberClock(world, life, 1 + world.between(-clockDrift, clockDrift), this.wallOffsetMs);
    const lock = await this.#lock(life, wall);
    const clock = new RunningClock(wall);
    const files = this.disk.mount(life);
    tampering.files?.(files);
    const snapshots = new SnapshotDirectory({
      directory: '/data/member/snap',
      format: new DatabaseFormat(() => Promise.resolve()),
      files,
      logger: silentLogger,
    });
    const identity = { clusterId: this.#initialMembers.clusterId, memberId: this.id };
    // The real start-up treats a directory without an identity as new, and may write other data to it.
    if (
      identityInLog(files, '/data/member/wal') === undefined &&
      walExists(files, '/data/member/wal') &&
      this.#hasBegun
    )
      world.fail('promise-kept', `member ${this.number} treats its corrupt log as missing`);
    let disk = await openDisk('/data', snapshots, {
      identity,
      initialMembers: this.#initialMembers,
      files,
      logger: silentLogger,
      mayBootstrap: true,
      segmentBytes: settings.segmentBytes,
    });
    disk = tampering.restored?.(disk, this) ?? disk;
    this.#hasBegun = true;
    observer.booted(this, disk);
    observer.watchDisk(this, disk);
    tampering.wal?.(disk, this);
    const tokens = new SimpleTokens(clock, new SeededRandom(world.int(0, 2 ** 32)), tokenTtlMs);
    const server: EtcdServer = new EtcdServer({
      createRules,
      sessions: tokens.sessions,
      memberId: this.id,
      initialMembers: this.#initialMembers,
      disk,
      snapshots,
      transport: this.#transport(),
      clock,
      logger: silentLogger,
      tickMs,
      heartbeatTicks,
      electionTicks,
      preVote: settings.preVote,
      ids: new RequestIds(this.id, clock.nowMs()),
      randomInt: (low, high) => world.int(low, high),
      strictReconfigCheck: true,
      learnersMax: 1,
      limits: {
        snapshotCount: settings.snapshotCount,
        catchUpEntries: settings.catchUpEntries,
        requestBytesMax: 64 * 1024,
        txnOpsMax: 16,
        quotaBytes: settings.quotaBytes,
      },
    });
    const apply = server.apply.bind(server);
    server.apply = (entry) => {
      world.spend(this.applyMs);
      apply(entry);
    };
    tampering.server?.(server, this);
    const atLeader = new AtLeader(server, (id) => this.#clientOf(id));
    const access = new Access(server, { tokens, trustCommonName: true, bcryptCost: 4 });
    const rpc: RpcMember = {
      server,
      atLeader,
      leases: new LeaderLeases(server, atLeader),
      access,
      counters: new RpcCounters(clock),
      version: 'sim',
      progressIntervalMs: 1500,
    };
    let clients: ClientListeners | undefined;
    this.process = {
      life,
      lock,
      clock: wall,
      running: clock,
      disk,
      snapshots,
      server,
      rpc,
      encoder: new EventEncoder(),
      clients: () => (clients ??= new ClientListeners(rpc)),
    };
    observer.watchServer(this, server);
    server.node.failure.catch((cause: unknown) => this.#died(life, cause));
    server.removal.done.catch(() => {
      this.removed = true;
      this.crash('process');
    });
    server.start();
    server.replayLog().catch(() => undefined);
    watchDiskSpace(server, clock, { signal: new AbortController().signal }).catch((cause: unknown) =>
      this.#died(life, cause),
    );
    this.#greet(life);
  }
  /** Waits until no other process uses the disk, as the real server does. */
  async #lock(life: Life, clock: MemberClock): Promise<DirectoryLock> {
    const sockets = this.#sockets.mount(life);
    this.#environment.tampering.sockets?.(sockets);
    const random = new SeededRandom(life.owner * 1000 + life.number);
    const { signal } = new AbortController();
    const lock = await announceWhenFree('/data', { clock, random, logger: silentLogger, signal }, sockets);
    // If two processes start at the same time, either may win.
    if (this.#life !== life) [this.#life, this.#waiting] = [life, this.#life];
    return must(lock, 'the lock, for which nothing ends the wait');
  }
  /**
   * Contacts another member regularly, as the real links do when they reconnect, and learns whether this one was
   * removed.
   */
  #greet(life: Life): void {
    const { world, network, others } = this.#environment;
    if (others(this).length === 0) return;
    world.after(world.between(600, 900), life, 'greet', () => {
      const to = world.pick(others(this));
      network.send(this.number, to.number, 'greeting', false, () => {
        if (to.#hasRemoved(this)) to.#refuse(this);
      });
      this.#greet(life);
    });
  }
  #hasRemoved(other: SimMember): boolean {
    return this.process?.server.removal.rejects(other.id) === true;
  }
  #refuse(other: SimMember): void {
    this.#environment.network.send(this.number, other.number, 'refusal', false, () =>
      other.process?.server.removal.reportedBy(this.id),
    );
  }
  /** A member with a corrupt disk reports it and does not start. It is then replaced. */
  #bootFailed(life: Life, cause: unknown): void {
    if (!life.alive) return;
    this.isLost = this.disk.isDamaged && (cause instanceof WalError || cause instanceof SnapshotError);
    if (this.isLost) {
      const { world } = this.#environment;
      world.trace.note(world.now, 'refuses to start', this.number, 0, 0, String(cause).slice(0, 200));
      this.crash('process');
    } else this.#died(life, cause);
  }
  /** Only a full or failing disk may make a process exit. */
  #died(life: Life, cause: unknown): void {
    if (!life.alive) return;
    const { world, observer } = this.#environment;
    world.trace.note(world.now, 'died', this.number, 0, 0, String(cause).slice(0, 200));
    if (!observer.mayDie(this, cause))
      world.fail('no-crash', `member ${this.number} exited unexpectedly: ${String(cause)}`, cause);
    this.crash('process');
  }

  #transport(): MessageTransport {
    const bornAt = this.#environment.world.now;
    return {
      send: (messages) => {
        for (const message of messages) this.#send(message);
      },
      setPeers: () => undefined,
      connectedSinceMs: (id) => (this.#environment.peer(id)?.life === undefined ? undefined : bornAt),
    };
  }
  #send(message: Message): void {
    const { tampering, observer } = this.#environment;
    for (const one of tampering.message?.(message, this) ?? [message]) {
      observer.sent(this, one);
      this.#dispatch(one);
    }
  }
  #dispatch(message: Message): void {
    const { world, network, peer } = this.#environment;
    const to = peer(message.to);
    if (to === undefined) return;
    world.trace.note(world.now, message.type, this.number, to.number, message.index);
    if (message.type === 'snapshot') this.#sendSnapshot(message, to);
    // Real streams never duplicate messages. All but proposals tolerate it, so only those are exempt.
    else network.send(this.number, to.number, 'message', message.type !== 'propose', () => to.#receive(message, this));
  }
  /** Rejects messages from removed members, as the real peer port does. */
  #receive(message: Message, from: SimMember): void {
    if (this.#hasRemoved(from)) this.#refuse(from);
    else this.process?.server.receive(message);
  }
  /** Captures the state for another member, as this one sends it now. The result delivers it whenever it is called. */
  snapshotFor(to: SimMember): () => void {
    const { world } = this.#environment;
    const { server, snapshots } = must(this.process, 'a running member');
    const state = server.captureState();
    const chunks = collect(snapshots.format.encode(state));
    const message: Message = {
      ...{ type: 'snapshot', from: this.id, to: to.id, term: server.status.term, snapshot: state.mark },
      ...{ logTerm: 0, index: 0, commit: 0, entries: [], reject: false, rejectHint: 0, context: '' },
    };
    return () => {
      const { process } = to;
      if (process === undefined) return;
      world.after(0, process.life, 'late snapshot', () => {
        void chunks.then((all) => takeSnapshot(process, message, all)).catch(() => undefined);
      });
    };
  }
  /** As the real sender, sends the present state on a separate stream whose end both sides notice. */
  #sendSnapshot(message: Message, to: SimMember): void {
    const { network, world, observer } = this.#environment;
    const own = this.process;
    if (own === undefined) return;
    const report = (arrived: boolean): void => own.server.node.reportSnapshot(to.id, arrived);
    const { snapshots } = own;
    const state = own.server.captureState();
    const sent: Message = { ...message, snapshot: state.mark };
    observer.sent(this, sent);
    const deadline = world.after(silenceMaxMs, own.life, 'snapshot deadline', () => report(false));
    const answer = (arrived: boolean): void =>
      network.call(
        to.number,
        this.number,
        'snapshot answer',
        () => {
          deadline.cancel();
          report(arrived);
        },
        () => undefined,
      );
    const receive = (chunks: readonly Buffer[]): void => {
      const process = to.process;
      if (process === undefined) return;
      // A leader that is deposed or ends in the middle breaks the stream.
      const isBroken = world.chance(snapshotsBroken);
      takeSnapshot(process, sent, isBroken ? interrupted(chunks, world.int(0, chunks.length)) : chunks).then(
        () => answer(true),
        () => answer(false),
      );
    };
    const refused = (): void => {
      deadline.cancel();
      report(false);
    };
    void collect(snapshots.format.encode(state)).then(
      (chunks) => network.call(this.number, to.number, 'snapshot', () => receive(chunks), refused),
      (cause: unknown) =>
        world.fail('no-crash', `member ${this.number} cannot make a snapshot: ${String(cause)}`, cause),
    );
  }

  #clientOf(id: MemberId): ReturnType<ConstructorParameters<typeof AtLeader>[1]> {
    const { peer } = this.#environment;
    const to = peer(id);
    if (to?.process === undefined || this.#life === undefined) return undefined;
    return leaseStream(this.#environment, this.#life, to);
  }
}
