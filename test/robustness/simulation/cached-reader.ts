import type { WatchResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { range } from '../../../pkg/etcd/rpc/kv-range.ts';
import type { MemberState } from '../../../pkg/etcd/snapshot/member-state.ts';
import { administrator } from './caller.ts';
import { textOf } from './model.ts';
import type { Process, SimMember } from './member.ts';
import type { RestoredCluster } from './restored-cluster.ts';
import { Connection } from './watcher.ts';
import { Life, type World } from './world.ts';

const everything = { key: Buffer.from('a'), range_end: Buffer.from('z') };
const answerMaxMs = 3000;

/**
 * Caches all keys as the API server does: it lists, then watches, and lists again only after a compaction error. It
 * does not notice when the cluster is restored.
 */
export class CachedReader {
  readonly keys = new Map<string, string>();
  /** The newest revision that it has seen. */
  revision = 0;
  lists = 0;
  readonly life: Life;
  readonly #world: World;
  readonly #cluster: () => RestoredCluster;
  #mustList = true;
  #connection: Connection | undefined;
  constructor(world: World, number: number, cluster: () => RestoredCluster) {
    this.#world = world;
    this.#cluster = cluster;
    this.life = new Life(number, 1);
    this.#again();
  }

  /** Reports whether the cache matches a member's state. */
  holds(state: MemberState | undefined): boolean {
    if (state === undefined) return false;
    const live = new Map<string, string>();
    for (const { key, value, version } of state.store.versions)
      if (version === 0) live.delete(key);
      else live.set(key, value.toString('latin1'));
    return live.size === this.keys.size && [...live].every(([key, value]) => this.keys.get(key) === value);
  }

  #again(): void {
    this.#connection = undefined;
    this.#world.after(this.#world.between(20, 300), this.life, 'reader', () => {
      const cluster = this.#cluster();
      const member = this.#world.pick(cluster.members);
      const process = cluster.serving(member);
      if (process === undefined) this.#again();
      else if (this.#mustList) this.#list(process);
      else this.#watch(cluster, member, process);
    });
  }
  #list(process: Process): void {
    const world = this.#world;
    let isOpen = true;
    const end = (work: () => void): void => {
      world.after(0.5, this.life, 'list answer', () => {
        if (!isOpen) return;
        isOpen = false;
        timeout.cancel();
        work();
        this.#again();
      });
    };
    const timeout = world.after(answerMaxMs, this.life, 'list timeout', () => end(() => undefined));
    world.after(0.5, process.life, 'list', () => {
      process.rpc.access
        .callerOf(administrator())
        .then((caller) => range(process.rpc, everything, caller))
        .then(
          ({ header, kvs = [] }) =>
            end(() => {
              this.#sees(Number(header?.revision), 'a list');
              this.keys.clear();
              for (const { key, value } of kvs) this.keys.set(textOf(key), textOf(value));
              this.#mustList = false;
              this.lists++;
            }),
          () => end(() => undefined),
        );
    });
  }
  #watch(cluster: RestoredCluster, member: SimMember, server: Process): void {
    const connection = new Connection({
      cluster,
      client: this.life,
      member: member.number,
      server,
      paceMs: 1,
      toClient: (response) => {
        if (this.#connection !== connection) return;
        if (response === undefined) this.#again();
        else this.#take(connection, response);
      },
    });
    this.#connection = connection;
    connection.start({ create_request: { ...everything, start_revision: this.revision + 1 } });
    this.#notice(connection, server);
  }
  /** The kernel closes the connections of a process that has exited. */
  #notice(connection: Connection, server: Process): void {
    this.#world.after(100, this.life, 'connection', () => {
      if (this.#connection !== connection) return;
      if (server.life.alive) this.#notice(connection, server);
      else connection.break();
    });
  }
  #take(connection: Connection, response: WatchResponse): void {
    if (response.canceled === true) {
      this.#mustList ||= Number(response.compact_revision ?? 0) > 0;
      connection.break();
    }
    const events = response.events ?? [];
    if (events.length > 0) this.#sees(Number(events[0]?.kv?.mod_revision) - 1, 'the revision before an event');
    for (const { type, kv } of events) {
      if (type === 'DELETE') this.keys.delete(textOf(kv?.key));
      else this.keys.set(textOf(kv?.key), textOf(kv?.value));
      this.revision = Number(kv?.mod_revision);
    }
  }
  #sees(revision: number, what: string): void {
    if (revision < this.revision)
      this.#world.fail(
        'restored-forward',
        `${what} has revision ${revision}, and the reader had seen ${this.revision}`,
      );
    this.revision = revision;
  }
}
