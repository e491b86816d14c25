import { TransientMap } from '../../base/collections/transient-map.ts';
import { atTime, type Clock, type Timer } from '../../base/clock.ts';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import type { EntryType } from '../raft/types.ts';
import { peerMessageBytesMax } from '../wire/definitions.ts';
import { codec, storedCodec } from '../wire/codec.ts';
import { EtcdError } from '../wire/errors.ts';
import type { RequestIds } from './request-id.ts';
import type { Applied } from './state-machine.ts';

/** The codec for requests in the log. */
export const requestCodec = storedCodec<InternalRaftRequest>('etcdserverpb.InternalRaftRequest');
const newRequestCodec = codec<InternalRaftRequest>('etcdserverpb.InternalRaftRequest');

/** The limit on pending requests in one member. More are rejected with tooManyRequests. */
const pendingMax = 5000;
const pendingBytesMax = 128 * 1024 * 1024;
/** The size limit of an entry, regardless of --max-request-bytes. A larger one would not fit in a peer frame. */
const entryBytesMax = peerMessageBytesMax - 2 * 1024 * 1024;
const slabBytes = 128 * 1024;

interface Pending {
  readonly bytes: Buffer;
  readonly type: EntryType;
  readonly resolve: (result: Applied) => void;
  readonly reject: (err: Error) => void;
  readonly deadlineMs: number;
  /** The term in which Raft accepted it; undefined while there is no leader. */
  term: number | undefined;
}

export interface ProposalOptions {
  readonly clock: Clock;
  readonly ids: RequestIds;
  readonly timeoutMs: number;
  readonly requestBytesMax: number;
  /** Proposes the bytes to Raft and returns the term, or undefined when they were not accepted. */
  readonly propose: (bytes: Buffer, type: EntryType) => number | undefined;
}

/**
 * The requests that wait for their log entry. Each is settled exactly once: with the result of its entry, or with an
 * error when the outcome is unknown. A request that Raft has not accepted yet is proposed again when there is a leader.
 * An accepted one never is, because it may be in the log already.
 */
export class Proposals {
  readonly #options: ProposalOptions;
  /** In the order of their deadlines. */
  readonly #pending = new TransientMap<string, Pending>();
  /** The pending requests, decoded from the Buffer object that was proposed. */
  readonly #requests = new TransientMap<Buffer, InternalRaftRequest>();
  /** One timer for all requests, set to the earliest deadline. */
  #pendingBytes = 0;
  #timer: Timer | undefined;
  readonly #slab = new EntrySlab();
  constructor(options: ProposalOptions) {
    this.#options = options;
  }
  get count(): number {
    return this.#pending.size;
  }

  /**
   * Proposes a request. With `offer` 'once' it rejects with leaderChanged if Raft does not accept it immediately,
   * instead of proposing it to a later leader.
   *
   * This member applies exactly what the others will decode from the entry. Throws if the entry cannot be decoded,
   * because it would crash every member that applies it, now and after each restart.
   */
  propose(request: InternalRaftRequest, offer: 'untilTaken' | 'once' = 'untilTaken'): Promise<Applied> {
    if (this.#pending.size >= pendingMax) return Promise.reject(new EtcdError('tooManyRequests'));
    const id = this.#options.ids.next().toString();
    const named = { ...request, header: { ...request.header, ID: id } };
    const encoded = newRequestCodec.encode(named);
    if (encoded.length > Math.min(this.#options.requestBytesMax, entryBytesMax))
      return Promise.reject(new EtcdError('requestTooLarge'));
    if (this.#pendingBytes + encoded.length > pendingBytesMax) return Promise.reject(new EtcdError('tooManyRequests'));
    const bytes = this.#slab.keep(encoded);
    this.#requests.set(bytes, asRead(named, bytes));
    return this.#enter(id, bytes, 'normal', offer);
  }

  /**
   * Decodes the request of a log entry. On the leader an entry contains the same Buffer that was proposed here, so its
   * request is already known.
   */
  requestIn(bytes: Buffer): InternalRaftRequest {
    return this.#requests.get(bytes) ?? requestCodec.decode(bytes);
  }

  /** Proposes a configuration change. `encode` must store the id in the entry, from which it is passed to `applied`. */
  proposeChange(encode: (id: bigint) => Buffer): Promise<Applied> {
    const id = this.#options.ids.next();
    return this.#enter(id.toString(), encode(id), 'confChange', 'untilTaken');
  }

  #enter(id: string, bytes: Buffer, type: EntryType, offer: 'untilTaken' | 'once'): Promise<Applied> {
    return new Promise((resolve, reject) => {
      const { clock, timeoutMs } = this.#options;
      const pending: Pending = {
        bytes,
        type,
        resolve,
        reject,
        deadlineMs: clock.monotonicMs() + timeoutMs,
        term: undefined,
      };
      this.#pending.set(id, pending);
      this.#pendingBytes += bytes.length;
      this.#timer ??= clock.after(timeoutMs, () => this.#expire());
      pending.term = this.#options.propose(bytes, type);
      if (pending.term === undefined && offer === 'once') this.#reject(id, new EtcdError('leaderChanged'));
    });
  }

  /** Call it when the entry with this id has been applied. Ids of other members' requests are ignored. */
  applied(id: string, result: Applied | EtcdError): void {
    const pending = this.#take(id);
    if (pending === undefined) return;
    if (result instanceof EtcdError) pending.reject(result);
    else pending.resolve(result);
  }

  /** Proposes the requests again that were not accepted yet. Call it when there is a new leader. */
  offerAgain(): void {
    for (const pending of this.#pending.values()) pending.term ??= this.#options.propose(pending.bytes, pending.type);
  }

  /**
   * Call it when the first entry of `term` is applied. Requests that were accepted in an earlier term and are not
   * applied by now are probably lost, and reject with leaderChanged.
   */
  termReached(term: number): void {
    for (const [id, pending] of this.#pending.entries()) {
      if (pending.term !== undefined && pending.term < term) this.#reject(id, new EtcdError('leaderChanged'));
    }
  }

  stop(): void {
    this.#timer?.cancel();
    for (const [id] of this.#pending.entries()) this.#reject(id, new EtcdError('stopped'));
  }

  #expire(): void {
    this.#timer = undefined;
    const nowMs = this.#options.clock.monotonicMs();
    for (const [id, { deadlineMs }] of this.#pending.entries()) {
      if (deadlineMs > nowMs) {
        this.#timer = atTime(this.#options.clock, deadlineMs, () => this.#expire());
        return;
      }
      this.#reject(id, new EtcdError('timeout'));
    }
  }
  #reject(id: string, err: EtcdError): void {
    this.#take(id)?.reject(err);
  }
  #take(id: string): Pending | undefined {
    const pending = this.#pending.get(id);
    if (pending === undefined) return undefined;
    this.#pending.delete(id);
    this.#pendingBytes -= pending.bytes.length;
    this.#requests.delete(pending.bytes);
    return pending;
  }
}

/**
 * Returns the request as other members will decode it. Key requests contain only bytes and numbers and came from a
 * decoder, so they are returned unchanged. Other requests may contain names that are not valid UTF-8.
 */
function asRead(request: InternalRaftRequest, bytes: Buffer): InternalRaftRequest {
  const aboutKeys = request.put ?? request.txn ?? request.delete_range;
  return aboutKeys !== undefined && request.header?.username === undefined ? request : newRequestCodec.decode(bytes);
}

/**
 * Copies entries into slabs. The log keeps entries for a long time, and a slice of Node's Buffer pool would keep the
 * whole pool block alive. Entries are compacted in the order in which they were added, so a slab is released as a
 * whole. A separate allocation for each entry would burden the garbage collector.
 */
class EntrySlab {
  #slab = Buffer.alloc(0);
  #used = 0;
  keep(bytes: Buffer): Buffer {
    if (bytes.length > slabBytes / 4) {
      const own = Buffer.allocUnsafeSlow(bytes.length);
      bytes.copy(own);
      return own;
    }
    if (this.#used + bytes.length > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(slabBytes);
      this.#used = 0;
    }
    const kept = this.#slab.subarray(this.#used, this.#used + bytes.length);
    bytes.copy(kept);
    this.#used += bytes.length;
    return kept;
  }
}
