import type { Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import type { WatchCreateRequest, WatchRequest, WatchResponse } from '../../generated/grpc/etcd.ts';
import { noMember } from '../raft/types.ts';
import type { WritableMessage } from '../../transport/grpc/message-reader.ts';
import type { Caller } from '../server/access-rules.ts';
import type { WatchEvent, Watcher } from '../mvcc/watch-hub.ts';
import { EtcdError } from '../wire/errors.ts';
import { rejectCorrupt } from '../server/state-machine.ts';
import { checkRangeAccess } from '../server/permissions.ts';
import { bytesOf, clampedNumberOf, keyRangeOf, numberOf } from '../server/wire-values.ts';
import type { RpcMember } from './member.ts';
import { grpcError } from './unary.ts';
import { encodeWatchResponse, type EventEncoder } from './watch-encoding.ts';

/**
 * Limits of unsent responses and bytes in a stream. Beyond them its watchers fall behind, and catch up from the log
 * when the stream drains.
 */
const waitingMax = 1024;
const waitingBytesMax = 8 * 1024 * 1024;
/** Bytes by which a response may exceed --max-request-bytes before it is split into fragments, as in upstream. */
const fragmentSlackBytes = 512 * 1024;
/** Checks without a leader before a stream that requires one is ended. */
const leaderlessChecksMax = 3;
/** The ID in responses about the whole stream, or about a rejected watcher. */
const streamId = -1;
const emptyRange = 'mvcc: watcher range is empty';
const duplicateId = 'mvcc: duplicate watch ID provided on the WatchStream';

export type ResponsesSent = (count: number, bytes: number) => void;

/** Receives the responses of a stream. */
export interface WatchChannel {
  /**
   * Queues an encoded WatchResponse without a limit. `sent`, the same function for all responses of a stream, is called
   * with the number and the bytes of those that have been written to the socket.
   */
  write(response: WritableMessage, sent: ResponsesSent): void;
  /** Ends the stream with an error; nothing is written afterwards. */
  fail(cause: unknown): void;
}

/**
 * Returns the authenticated caller. Called for each new watcher, because users and permissions change. Rejects with
 * invalidAuthToken.
 */
export type CallerSource = () => Promise<Caller>;

interface OwnWatcher {
  watcher: Watcher | undefined;
  readonly progress: boolean;
  quietSinceMs: number;
}

/** The caller of a create request, or why it could not be authenticated. Other requests have neither. */
type Authentication = Caller | { readonly cause: unknown } | undefined;

/**
 * The watchers of one stream. The events of a watcher come after its `created` response, and a progress notification
 * comes after all events up to its revision.
 */
export class WatchStream {
  readonly #member: RpcMember;
  readonly #channel: WatchChannel;
  readonly #caller: CallerSource;
  readonly #encoder: EventEncoder;
  readonly #watchers = new Map<number, OwnWatcher>();
  readonly #timers: Timer[] = [];
  #nextId = 0;
  #progressRequested = false;
  #closed = false;
  #waiting = 0;
  #waitingBytes = 0;
  #drainScheduled = false;
  /** Serialises the requests, also while one waits for authentication. */
  #turn: Promise<void> = Promise.resolve();
  #turns = 0;
  constructor(member: RpcMember, channel: WatchChannel, caller: CallerSource, encoder: EventEncoder) {
    this.#member = member;
    this.#channel = channel;
    this.#caller = caller;
    this.#encoder = encoder;
  }

  start(requiresLeader: boolean): void {
    this.#member.counters.watchStreams++;
    this.#every(this.#member.progressIntervalMs / 2, () => this.#notifyQuiet());
    if (requiresLeader) this.#watchLeader();
  }

  take(request: WatchRequest): void {
    if (!this.#member.access.enabled && this.#turns === 0) {
      this.#attempt(() => this.#serve(request, undefined));
      return;
    }
    this.#turns++;
    this.#turn = this.#turn.then(async () => {
      try {
        const caller =
          request.create_request === undefined
            ? undefined
            : await this.#caller().catch((cause: unknown) => ({ cause }));
        if (!this.#closed) this.#attempt(() => this.#serve(request, caller));
      } finally {
        this.#turns--;
      }
    });
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#member.counters.watchStreams--;
    this.#member.counters.watchers -= this.#watchers.size;
    for (const timer of this.#timers) timer.cancel();
    for (const { watcher } of this.#watchers.values())
      if (watcher !== undefined) this.#member.server.hub.remove(watcher);
    this.#watchers.clear();
  }

  #attempt(work: () => void): void {
    try {
      work();
    } catch (cause) {
      this.#fail(cause);
    }
  }
  #fail(cause: unknown): void {
    if (this.#closed) return;
    this.close();
    this.#channel.fail(cause);
  }
  #serve(request: WatchRequest, caller: Authentication): void {
    if (request.create_request !== undefined) this.#create(request.create_request, caller);
    else if (request.cancel_request !== undefined) this.#cancel(numberOf(request.cancel_request.watch_id));
    else if (request.progress_request !== undefined) this.#sendProgress();
  }

  #create(request: WatchCreateRequest, caller: Authentication): void {
    const { hub, state } = this.#member.server;
    const key = bytesOf(request.key);
    const range = keyRangeOf(key.length === 0 ? Buffer.from([0]) : key, request.range_end);
    rejectCorrupt(state.alarms);
    const rejection = this.#rejectionOf(request, caller);
    if (rejection !== undefined) return this.#reject(rejection);
    if (range.end !== undefined && range.end !== '' && range.key >= range.end) return this.#reject(emptyRange);
    if (clampedNumberOf(request.start_revision) < 0) return this.#reject(new EtcdError('compacted').message);
    const id = this.#chooseId(numberOf(request.watch_id));
    if (id === undefined) return this.#reject(duplicateId);
    const filters = request.filters ?? [];
    const own: OwnWatcher = {
      watcher: undefined,
      progress: request.progress_notify === true,
      quietSinceMs: this.#nowMs(),
    };
    this.#watchers.set(id, own);
    this.#member.counters.watchers++;
    this.#write({ watch_id: id, created: true });
    const options = {
      ...range,
      startRevision: clampedNumberOf(request.start_revision),
      withPrevious: request.prev_kv === true,
      noPut: filters.includes('NOPUT'),
      noDelete: filters.includes('NODELETE'),
    };
    own.watcher = hub.watch(options, {
      ready: () => this.#closed || this.#hasCapacity(),
      deliver: (revision, events) => this.#deliver(id, own, revision, events, request.fragment === true),
      compacted: (compactRevision) => {
        this.#forget(id);
        // Upstream omits the current revision here.
        this.#write({ watch_id: id, canceled: true, compact_revision: compactRevision }, 0);
      },
    });
    if (own.watcher.state === 'behind') this.#member.server.scheduleCatchUp();
  }
  /** Returns an error text when the caller may not watch the range: that of the whole gRPC error, as in upstream. */
  #rejectionOf(request: WatchCreateRequest, caller: Authentication): string | undefined {
    const { auth } = this.#member.server.state;
    if (!auth.enabled) return undefined;
    if (caller !== undefined && 'cause' in caller) return rpcErrorText(caller.cause);
    try {
      const key = bytesOf(request.key);
      checkRangeAccess(auth, caller ?? { username: '', revision: 0 }, {
        key: key.length === 0 ? Buffer.from([0]) : key,
        range_end: request.range_end,
      });
      return undefined;
    } catch (cause) {
      return rpcErrorText(cause);
    }
  }
  #reject(reason: string): void {
    this.#write({ watch_id: streamId, created: true, canceled: true, cancel_reason: reason });
  }
  /** Returns undefined when the client chose an id that is in use. */
  #chooseId(requested: number): number | undefined {
    if (requested !== 0) return this.#watchers.has(requested) ? undefined : requested;
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }
  #cancel(id: number): void {
    const own = this.#watchers.get(id);
    if (own === undefined) return;
    this.#forget(id);
    if (own.watcher !== undefined) this.#member.server.hub.remove(own.watcher);
    this.#write({ watch_id: id, canceled: true });
  }
  #forget(id: number): void {
    if (this.#watchers.delete(id)) this.#member.counters.watchers--;
  }

  #deliver(id: number, own: OwnWatcher, revision: number, events: readonly WatchEvent[], fragment: boolean): boolean {
    if (this.#closed) return true;
    if (!this.#hasCapacity()) return false;
    own.quietSinceMs = this.#nowMs();
    this.#member.counters.eventsSent += events.length;
    const [event] = events;
    if (event !== undefined && events.length === 1 && id >= 0) {
      const shared = this.#encoder.share(event, revision, () => this.#member.server.header(revision));
      this.#send(shared.to(id));
      return true;
    }
    const encoded = events.map((each) => this.#encoder.encode(each));
    const parts = fragment
      ? splitEvents(encoded, this.#member.server.options.limits.requestBytesMax + fragmentSlackBytes)
      : [encoded];
    parts.forEach((part, i) =>
      this.#write({ watch_id: id, ...(i < parts.length - 1 ? { fragment: true } : {}) }, revision, part),
    );
    return true;
  }
  #hasCapacity(): boolean {
    return this.#waiting < waitingMax && this.#waitingBytes < waitingBytesMax;
  }
  #drained(): void {
    const { hub } = this.#member.server;
    for (const { watcher } of this.#watchers.values())
      if (watcher?.state === 'behind' && hub.resume(watcher)) this.#member.server.scheduleCatchUp();
    if (this.#progressRequested) this.#sendProgress();
  }
  /**
   * Sends a progress notification as soon as no watcher of the stream is behind. Without watchers none is sent, as in
   * upstream.
   */
  #sendProgress(): void {
    this.#progressRequested = [...this.#watchers.values()].some(({ watcher }) => watcher?.state === 'behind');
    if (this.#progressRequested)
      this.#member.server.options.clock.after(10, () => {
        if (this.#progressRequested && !this.#closed) this.#sendProgress();
      });
    else if (this.#watchers.size > 0) this.#write({ watch_id: streamId });
  }
  #notifyQuiet(): void {
    const nowMs = this.#nowMs();
    for (const [id, own] of this.#watchers) {
      if (
        !own.progress ||
        own.watcher?.state !== 'synced' ||
        nowMs - own.quietSinceMs < this.#member.progressIntervalMs
      )
        continue;
      own.quietSinceMs = nowMs;
      this.#write({ watch_id: id });
    }
  }
  #watchLeader(): void {
    const { server } = this.#member;
    let leaderless = 0;
    this.#every(server.options.electionTicks * server.options.tickMs, () => {
      leaderless = server.status.leader === noMember ? leaderless + 1 : 0;
      if (leaderless >= leaderlessChecksMax) this.#fail(new EtcdError('noLeader'));
    });
  }

  #write(response: Omit<WatchResponse, 'header'>, revision?: number, events: readonly Buffer[] = []): void {
    if (this.#closed) return;
    this.#send(encodeWatchResponse({ ...response, header: this.#member.server.header(revision) }, events));
  }
  #send(response: WritableMessage): void {
    this.#waiting++;
    this.#waitingBytes += response.length;
    this.#channel.write(response, this.#sent);
  }
  readonly #sent: ResponsesSent = (count, bytes) => {
    this.#waiting -= count;
    this.#waitingBytes -= bytes;
    this.#drainLater();
  };
  /** Resumes the watchers when the queue is half empty, so that each turn can take several revisions. */
  #drainLater(): void {
    if (
      this.#drainScheduled ||
      this.#closed ||
      this.#waiting > waitingMax / 2 ||
      this.#waitingBytes > waitingBytesMax / 2
    )
      return;
    this.#drainScheduled = true;
    setImmediate(() => {
      this.#drainScheduled = false;
      if (!this.#closed) this.#drained();
    });
  }
  #nowMs(): number {
    return this.#member.server.options.clock.monotonicMs();
  }
  #every(intervalMs: number, work: () => void): void {
    const at = this.#timers.length;
    const again = (): void => {
      this.#timers[at] = relaxed(this.#member.server.options.clock).after(intervalMs, () => {
        if (this.#closed) return;
        again();
        work();
      });
    };
    again();
  }
}

const codeTitles: Readonly<Record<number, string>> = {
  3: 'InvalidArgument',
  7: 'PermissionDenied',
  14: 'Unavailable',
  16: 'Unauthenticated',
};

function rpcErrorText(cause: unknown): string {
  const { code = 0, details = '' } = grpcError(cause);
  return `rpc error: code = ${codeTitles[code] ?? 'Unknown'} desc = ${details}`;
}

/** Splits events into parts of at most `bytesMax`, each with at least one event. */
function splitEvents(events: readonly Buffer[], bytesMax: number): Buffer[][] {
  const parts: Buffer[][] = [];
  let bytes = Infinity;
  for (const event of events) {
    if (bytes + event.length > bytesMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(event);
    bytes += event.length;
  }
  return parts;
}
