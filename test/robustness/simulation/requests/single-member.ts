import type { Entry } from '../../../../pkg/etcd/raft/types.ts';
import { EtcdServer } from '../../../../pkg/etcd/server/etcd-server.ts';
import { computeMemberId, initialMembersOf } from '../../../../pkg/etcd/snapshot/membership.ts';
import { SimMember, type Process, type Tampering } from '../member.ts';
import { Network } from '../network.ts';
import { digestOfState, firstDifference } from '../observer.ts';
import type { World } from '../world.ts';

const url = 'http://m1.sim:2380';
const answerMaxMs = 20_000;

/** A single-member cluster, and a replica that sees only the log. */
export class SingleMember {
  readonly #world: World;
  readonly #member: SimMember;
  #replica: EtcdServer | undefined;
  /** The newest entry that the replica has applied. */
  #replicated = 0;
  constructor(world: World, tampering: Tampering = {}) {
    this.#world = world;
    const id = computeMemberId([url], 'requests');
    this.#member = new SimMember(1, id, initialMembersOf(new Map([['m1', [url]]]), 'requests'), {
      world,
      network: new Network(world, () => undefined),
      observer: {
        booted: () => undefined,
        watchDisk: () => undefined,
        watchServer: (_, server) => this.#follow(server),
        sent: () => undefined,
        mayDie: () => false,
      },
      settings: {
        snapshotCount: world.pick([10, 40, 1_000_000]),
        catchUpEntries: 0,
        segmentBytes: 1 << 20,
        quotaBytes: 2 ** 31,
        preVote: true,
      },
      tampering,
      peer: () => undefined,
      others: () => [],
    });
  }

  /** Starts the member, or starts it again with what is on its disk. */
  start(): void {
    if (this.#member.life !== undefined) this.#member.crash('process');
    this.#member.start();
    this.until(() => {
      const server = this.#member.process?.server;
      return server?.isLeader === true && server.appliedIndex === server.status.lastIndex;
    }, 'the member leads and has applied its log');
  }
  get process(): Process {
    const { process } = this.#member;
    if (process === undefined) throw new Error('the member does not run');
    return process;
  }
  get state(): string {
    return stateOf(this.process.server);
  }
  /** Runs the member until `isDone`. Throws Violation if it exits. */
  until(isDone: () => boolean, what: string): void {
    const latestMs = this.#world.now + answerMaxMs;
    while (!isDone()) {
      if (this.#world.now > latestMs || !this.#world.step())
        throw new Error(`timed out after ${answerMaxMs / 1000} s waiting for: ${what}`);
    }
  }

  /** Lets the replica apply each entry after the member, from the bytes, and compares the two. */
  #follow(server: EtcdServer): void {
    if (this.#replica === undefined) {
      const { sessions: _tokens, ...options } = server.options;
      const restored = {
        hardState: { term: 0, vote: 0n, commit: 0 },
        entries: [],
        snapshot: server.captureState().mark,
      };
      this.#replica = new EtcdServer({
        ...options,
        disk: { ...options.disk, restored, state: undefined },
        limits: { ...options.limits, snapshotCount: Infinity },
      });
    }
    const replica = this.#replica;
    const apply = server.apply.bind(server);
    server.apply = (entry: Entry) => {
      apply(entry);
      if (entry.index <= this.#replicated) return;
      this.#replicated = entry.index;
      replica.apply({ ...entry, data: Buffer.from(entry.data) });
      const [here, there] = [stateOf(server), stateOf(replica)];
      if (here !== there)
        this.#world.fail(
          'state-machine',
          `entry ${entry.index} has a different effect from the log than from memory:\n${firstDifference(there, here)}`,
        );
    };
  }
}

/** Returns the replicated state as text, one item per line. */
function stateOf(server: EtcdServer): string {
  const { mark, store, leases, auth, ...rest } = server.captureState();
  const lines = Object.entries({ conf: mark.conf, ...rest, ...auth }).map(
    ([name, value]) =>
      `${name} ${JSON.stringify(
        value instanceof Map ? [...(value as Map<string, unknown>)] : value,
        (_, one: unknown) => (typeof one === 'bigint' ? one.toString() : one),
      )}`,
  );
  return `${lines.join('\n')}\n${digestOfState({ mark, store, leases, members: [], removed: [], alarms: [] })}`;
}
