import type { WatchRequest, WatchResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { decodeWatchResponse } from '../../../pkg/etcd/rpc/watch-encoding.ts';
import { WatchStream, type ResponsesSent } from '../../../pkg/etcd/rpc/watch-stream.ts';
import type { WritableMessage } from '../../../pkg/transport/grpc/message-reader.ts';
import { administrator } from './caller.ts';
import type { ClientEnvironment } from './environment.ts';
import type { Process } from './member.ts';
import { WatchChecks, type WatchedRange } from './watch-checks.ts';
import { Life } from './world.ts';

interface ConnectionOptions {
  readonly cluster: Pick<ClientEnvironment, 'world' | 'network'>;
  readonly client: Life;
  readonly member: number;
  readonly server: Process;
  readonly paceMs: number;
  /** Called with undefined when the connection has ended. */
  readonly toClient: (response: WatchResponse | undefined) => void;
}

interface Waiting {
  readonly response: WritableMessage;
  readonly sent: ResponsesSent;
}

/** A watch stream between one client and one member: in order, at the reader's pace, until one side ends it. */
export class Connection {
  readonly #options: ConnectionOptions;
  readonly #stream: WatchStream;
  readonly #queue: Waiting[] = [];
  readonly #requests: (() => void)[] = [];
  #sending = false;
  #pumping = false;
  #stalledMs = 0;
  open = true;
  constructor(options: ConnectionOptions) {
    this.#options = options;
    const channel = {
      write: (response: WritableMessage, sent: ResponsesSent) => {
        this.#queue.push({ response, sent });
        this.#pump();
      },
      fail: () => this.break(),
    };
    this.#stream = new WatchStream(
      options.server.rpc,
      channel,
      () => options.server.rpc.access.callerOf(administrator()),
      options.server.encoder,
    );
  }
  start(request: WatchRequest): void {
    this.#requests.push(() => {
      this.#stream.start(false);
      this.#stream.take(request);
    });
    this.#send();
  }
  request(request: WatchRequest): void {
    this.#requests.push(() => this.#stream.take(request));
    this.#send();
  }
  /** Ends the connection on both sides; responses in transit are lost. */
  break(): void {
    if (!this.open) return;
    this.open = false;
    const {
      cluster: { world },
      server,
      client,
      toClient,
    } = this.#options;
    world.after(0, server.life, 'watch closed', () => this.#stream.close());
    world.after(1, client, 'watch broken', () => toClient(undefined));
  }
  /** Sends the requests in order, as on a stream; one that is lost ends the connection. */
  #send(): void {
    const next = this.#requests[0];
    if (next === undefined || this.#sending || !this.open) return;
    this.#sending = true;
    const {
      cluster: { world, network },
      client,
      member,
      server,
    } = this.#options;
    const timeout = world.after(3000, client, 'watch timeout', () => this.break());
    network.call(
      client.owner,
      member,
      'watch request',
      () => {
        timeout.cancel();
        this.#sending = false;
        if (!this.open) return;
        if (!server.life.alive) {
          // The member has restarted. Its host resets a connection of the earlier process.
          this.break();
          return;
        }
        this.#requests.shift();
        next();
        this.#send();
      },
      () => this.break(),
    );
  }
  #pump(): void {
    if (this.#pumping || this.#queue.length === 0 || !this.open) return;
    this.#pumping = true;
    const {
      cluster: { world },
      client,
      paceMs,
    } = this.#options;
    world.after(world.between(0.2, 1 + paceMs), client, 'watch response', () => {
      this.#pumping = false;
      this.#deliver();
    });
  }
  #deliver(): void {
    const {
      cluster: { world, network },
      client,
      member,
      server,
      toClient,
    } = this.#options;
    if (!this.open) return;
    if (!server.life.alive) {
      this.break();
      return;
    }
    if (network.isBlocked(member, client.owner) || server.life.paused) {
      this.#stalledMs += 50;
      if (this.#stalledMs > 2000) this.break();
      else world.after(50, client, 'watch stalled', () => this.#pump());
      return;
    }
    this.#stalledMs = 0;
    const waiting = this.#queue.shift();
    if (waiting === undefined) return;
    world.after(0, server.life, 'watch sent', () => waiting.sent(1, waiting.response.length));
    toClient(decodeWatchResponse(waiting.response));
    this.#pump();
  }
}

/** A client that watches one range for the whole run, and reconnects whenever it loses its connection. */
export class Watcher {
  readonly #cluster: ClientEnvironment;
  readonly #range: WatchedRange;
  readonly life: Life;
  readonly checks: WatchChecks;
  readonly #paceMs: number;
  #connection: Connection | undefined;
  resumes = 0;
  constructor(cluster: ClientEnvironment, number: number, range: WatchedRange) {
    this.#cluster = cluster;
    this.#range = range;
    this.life = new Life(number, 1);
    cluster.admit(this.life);
    this.#paceMs = cluster.world.chance(0.25) ? 60 : 1;
    this.checks = new WatchChecks(cluster.world, cluster.model, range, String(number));
    cluster.world.after(cluster.world.between(0, 2000), this.life, 'watch', () => this.#connect());
    this.#disturb();
  }

  get connected(): boolean {
    return this.#connection?.open === true;
  }

  #connect(): void {
    const { world } = this.#cluster;
    const member = this.#cluster.someMember();
    const process = this.#cluster.member(member)?.process;
    if (process === undefined) {
      this.#again();
      return;
    }
    const connection: Connection = new Connection({
      cluster: this.#cluster,
      client: this.life,
      member,
      server: process,
      paceMs: this.#paceMs,
      toClient: (response) => {
        if (this.#connection !== connection) return;
        if (response === undefined) {
          this.#connection = undefined;
          this.#again();
        } else this.#take(connection, response);
      },
    });
    this.#connection = connection;
    const begin = this.checks.next === undefined ? 0 : this.checks.next;
    world.trace.note(world.now, 'watch from', this.life.owner, member, begin);
    connection.start({
      create_request: {
        key: Buffer.from(this.#range.from),
        range_end: Buffer.from(this.#range.to),
        start_revision: begin,
        progress_notify: this.#range.from < 'c',
        ...(this.#range.withPrevious ? { prev_kv: true } : {}),
        filters: [
          ...(this.#range.noPut ? ['NOPUT' as const] : []),
          ...(this.#range.noDelete ? ['NODELETE' as const] : []),
        ],
      },
    });
    // An isolated member never responds.
    world.after(3000, this.life, 'watch timeout', () => {
      if (this.#connection === connection && this.checks.next === undefined) connection.break();
    });
  }
  #again(): void {
    this.resumes++;
    this.#cluster.world.after(this.#cluster.world.between(10, 300), this.life, 'watch', () => this.#connect());
  }

  #take(connection: Connection, response: WatchResponse): void {
    const revision = Number(response.header?.revision ?? 0);
    const events = response.events ?? [];
    if (response.canceled === true) {
      if (Number(response.compact_revision ?? 0) > 0) this.checks.compacted(Number(response.compact_revision));
      connection.break();
    } else if (response.created === true) this.checks.next ??= revision + 1;
    else if (events.length > 0) {
      this.checks.delivered(events);
      this.#cluster.checks.floor = Math.max(this.#cluster.checks.floor, Number(events.at(-1)?.kv?.mod_revision ?? 0));
    } else this.checks.progress(revision);
  }

  /** Requests progress at random times, or switches to another member. */
  #disturb(): void {
    const { world } = this.#cluster;
    world.after(world.between(200, 2500), this.life, 'watch restless', () => {
      if (!this.#cluster.quiet && world.chance(0.3)) this.#connection?.break();
      else this.#connection?.request({ progress_request: {} });
      this.#disturb();
    });
  }
}
