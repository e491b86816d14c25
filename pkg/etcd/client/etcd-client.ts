import { prefixEnd } from '../../base/bytes.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';
import type {
  Compare as WireCompare,
  CompactionRequest,
  CompactionResponse,
  KeyValue as WireKeyValue,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  RangeRequest as WireRangeRequest,
  RangeResponse,
  RequestOp,
  TxnRequest as WireTxnRequest,
  TxnResponse,
} from '../../generated/grpc/etcd.ts';
import { Endpoints, type Endpoint } from './endpoints.ts';
import { EtcdError } from './errors.ts';
import { LeaderSearch } from './leader-search.ts';
import { memberStatus } from './member-status.ts';
import type { TlsOptions } from './member-calls.ts';
import { WatchStream, type Watch, type WatchHandler, type WatchRange } from './watch-stream.ts';
import { method, type Method } from './wire.ts';

export interface KeyValue {
  readonly key: string;
  readonly value: Buffer;
  readonly modRevision: number;
  readonly version: number;
}

export interface RangeRequest {
  readonly key: string;
  /** The end of the range [key, rangeEnd); absent for the single key. */
  readonly rangeEnd?: Buffer;
  readonly limit?: number;
  /** The revision to read at; absent for the current one. */
  readonly revision?: number;
  readonly countOnly?: boolean;
  /** Returns only the most recently changed key, without its value; `count` includes all. */
  readonly newestOnly?: boolean;
}

export interface RangeResult {
  readonly items: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
  /** The revision of the store at the time of the response. */
  readonly revision: number;
}

export interface Comparison {
  readonly key: string;
  readonly target: 'modRevision' | 'version';
  readonly equals: number;
}

export type TxnOperation =
  | { readonly kind: 'put'; readonly key: string; readonly value: Buffer; readonly lease?: bigint }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'get'; readonly key: string };

export interface Txn {
  readonly compare: readonly Comparison[];
  readonly success: readonly TxnOperation[];
  readonly failure: readonly TxnOperation[];
}

export interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  /** The result of each `get` in the executed branch, in order. */
  readonly found: readonly (KeyValue | undefined)[];
}

export interface EtcdCallOptions {
  readonly signal?: AbortSignal;
  /** The limit for the whole call, including all attempts. */
  readonly timeoutMs?: number;
}

export interface EtcdClientOptions {
  /** http:// or https:// addresses of members. */
  readonly endpoints: readonly string[];
  readonly tls?: TlsOptions;
  readonly clock: Clock;
  readonly logger: Logger;
}

const callTimeoutMs = 10_000;
/** The limit for one attempt of a read, after which another member is tried. */
const readAttemptTimeoutMs = 4_000;
const retryPauseMs = 100;

const wire = {
  range: () => method<WireRangeRequest, RangeResponse>('KV', 'Range', { ids: false }),
  txn: () => method<WireTxnRequest, TxnResponse>('KV', 'Txn', { ids: false }),
  compact: () => method<CompactionRequest, CompactionResponse>('KV', 'Compact', { ids: false }),
  leaseGrant: () => method<LeaseGrantRequest, LeaseGrantResponse>('Lease', 'LeaseGrant', { ids: true }),
  leaseKeepAlive: () => method<LeaseKeepAliveRequest, LeaseKeepAliveResponse>('Lease', 'LeaseKeepAlive', { ids: true }),
};

/**
 * A v3 client for one cluster. Reads are linearizable and are retried with other members until the deadline. A write is
 * retried only when it was certainly not executed; otherwise it fails with `ambiguous` set and the caller decides.
 * Watches survive the failure of any member.
 */
export class EtcdClient {
  readonly #clock: Clock;
  readonly #endpoints: Endpoints;
  readonly #leader: LeaderSearch;
  readonly #watches: WatchStream;
  constructor(options: EtcdClientOptions) {
    this.#clock = options.clock;
    this.#endpoints = new Endpoints(options.endpoints, options.tls, options);
    this.#leader = new LeaderSearch(this.#endpoints, options.clock);
    this.#watches = new WatchStream(this.#endpoints, this.#leader, options);
  }

  async range(request: RangeRequest, options: EtcdCallOptions = {}): Promise<RangeResult> {
    const newest =
      request.newestOnly === true
        ? ({ sort_order: 'DESCEND', sort_target: 'MOD', keys_only: true, limit: 1 } as const)
        : {};
    const reply = await this.#call(
      wire.range(),
      {
        key: Buffer.from(request.key),
        range_end: request.rangeEnd,
        limit: request.limit,
        revision: request.revision,
        count_only: request.countOnly,
        ...newest,
      },
      { ...options, read: true },
    );
    return {
      items: (reply.kvs ?? []).map(keyValue),
      more: reply.more ?? false,
      count: Number(reply.count ?? 0),
      revision: Number(reply.header?.revision ?? 0),
    };
  }

  async txn(txn: Txn, options: EtcdCallOptions = {}): Promise<TxnResult> {
    const request = {
      compare: txn.compare.map(comparison),
      success: txn.success.map(operation),
      failure: txn.failure.map(operation),
    };
    const reply = await this.#call(wire.txn(), request, { ...options, read: false });
    const found = (reply.responses ?? []).flatMap((response) =>
      response.response_range === undefined ? [] : [response.response_range.kvs?.[0]],
    );
    return {
      succeeded: reply.succeeded ?? false,
      revision: Number(reply.header?.revision ?? 0),
      found: found.map((item) => (item === undefined ? undefined : keyValue(item))),
    };
  }

  /** Reads several keys at the same revision; missing keys are omitted. */
  async readKeys(keys: readonly string[], options: EtcdCallOptions = {}): Promise<readonly KeyValue[]> {
    const reply = await this.#call(
      wire.txn(),
      { success: keys.map((key) => ({ request_range: { key: Buffer.from(key) } })) },
      { ...options, read: true },
    );
    return (reply.responses ?? []).flatMap(({ response_range: found }) => (found?.kvs ?? []).map(keyValue));
  }

  /** Counts the keys below several prefixes, each of which ends with a slash. */
  async countKeys(prefixes: readonly string[], options: EtcdCallOptions = {}): Promise<readonly number[]> {
    const reply = await this.#call(
      wire.txn(),
      {
        success: prefixes.map((prefix) => {
          const key = Buffer.from(prefix);
          return { request_range: { key, range_end: prefixEnd(key), count_only: true } };
        }),
      },
      { ...options, read: true },
    );
    return (reply.responses ?? []).map(({ response_range: found }) => Number(found?.count ?? 0));
  }

  /** Returns the on-disk database size of one member, in bytes. */
  async databaseBytes({ timeoutMs = 2_000, signal }: EtcdCallOptions = {}): Promise<number> {
    return Number((await memberStatus(this.#endpoints.pick(), timeoutMs, signal)).dbSize ?? 0);
  }

  /**
   * Grants a lease that expires after `ttlSeconds` unless renewed, and returns its id. It is retried like a read,
   * because a duplicate lease simply expires.
   */
  async leaseGrant(ttlSeconds: number, options: EtcdCallOptions = {}): Promise<bigint> {
    const reply = await this.#call(wire.leaseGrant(), { TTL: ttlSeconds, ID: 0 }, { ...options, read: true });
    return BigInt(reply.ID ?? 0);
  }

  /**
   * Renews a lease, which writes nothing. Returns false if it has expired. The single-request stream is sent like a
   * unary call.
   */
  async leaseKeepAlive(id: bigint, options: EtcdCallOptions = {}): Promise<boolean> {
    const reply = await this.#call(wire.leaseKeepAlive(), { ID: id.toString() }, { ...options, read: true });
    return Number(reply.TTL ?? 0) > 0;
  }

  async compact(revision: number, options: EtcdCallOptions = {}): Promise<void> {
    await this.#call(wire.compact(), { revision, physical: false }, { ...options, read: true });
  }

  /** Returns the versions of the members that respond. */
  async versions(options: EtcdCallOptions = {}): Promise<readonly string[]> {
    const responses = await Promise.allSettled(
      this.#endpoints.all.map((endpoint) => memberStatus(endpoint, options.timeoutMs ?? 2_000, options.signal)),
    );
    return responses.flatMap((reply) => (reply.status === 'fulfilled' ? [reply.value.version ?? ''] : []));
  }

  /** Delivers every change of the range from `startRevision` on, once and in order, until cancelled or compacted. */
  watch(range: WatchRange, handler: WatchHandler): Watch {
    return this.#watches.add(range, handler);
  }

  /**
   * Requests progress notifications for all watches. Does nothing on members whose notifications are not reliable (see
   * README).
   */
  requestProgress(): void {
    this.#watches.requestProgress();
  }
  /** True when the present stream supports progress requests. */
  get progressOnRequest(): boolean {
    return this.#watches.progressOnRequest;
  }

  async close(): Promise<void> {
    await this.#watches.close();
    this.#endpoints.close();
  }

  async #call<Q, A>(
    called: Method<Q, A>,
    request: Q,
    options: EtcdCallOptions & { readonly read: boolean },
  ): Promise<A> {
    const deadlineMs = this.#clock.monotonicMs() + (options.timeoutMs ?? callTimeoutMs);
    for (let attempt = 1; ; attempt++) {
      const endpoint = this.#endpoints.pick();
      try {
        const untilMs = options.read
          ? Math.min(deadlineMs, this.#clock.monotonicMs() + readAttemptTimeoutMs)
          : deadlineMs;
        const reply = await this.#attempt(endpoint, called, request, untilMs, options.signal);
        this.#endpoints.succeeded(endpoint);
        this.#leader.remind();
        return reply;
      } catch (err) {
        if (!(err instanceof EtcdError) || !err.transient) throw err;
        this.#endpoints.failed(endpoint, err.message);
        const over = this.#clock.monotonicMs() + retryPauseMs >= deadlineMs;
        if (over || options.signal?.aborted === true || (!options.read && err.ambiguous)) throw err;
        if (attempt % this.#endpoints.count === 0) await sleep(this.#clock, retryPauseMs);
      }
    }
  }

  async #attempt<Q, A>(
    endpoint: Endpoint,
    called: Method<Q, A>,
    request: Q,
    untilMs: number,
    signal: AbortSignal | undefined,
  ): Promise<A> {
    const reply = await endpoint.calls.call({
      path: called.path,
      request: called.requestSerialize(request),
      timeoutMs: Math.max(1, untilMs - this.#clock.monotonicMs()),
      signal,
    });
    return called.responseDeserialize(reply);
  }
}

function keyValue(item: WireKeyValue): KeyValue {
  return {
    key: (item.key as Buffer).toString(),
    value: (item.value ?? Buffer.alloc(0)) as Buffer,
    modRevision: Number(item.mod_revision),
    version: Number(item.version ?? 0),
  };
}

function comparison({ key, target, equals }: Comparison): WireCompare {
  const shared = { result: 'EQUAL', key: Buffer.from(key) } as const;
  return target === 'modRevision'
    ? { ...shared, target: 'MOD', mod_revision: equals }
    : { ...shared, target: 'VERSION', version: equals };
}

function operation(op: TxnOperation): RequestOp {
  const key = Buffer.from(op.key);
  switch (op.kind) {
    case 'put':
      return {
        request_put: { key, value: op.value, ...(op.lease === undefined ? {} : { lease: op.lease.toString() }) },
      };
    case 'delete':
      return { request_delete_range: { key } };
    case 'get':
      return { request_range: { key } };
  }
}
