import type { Clock } from '../../../base/clock.ts';
import { randomInt, type Random } from '../../../base/random.ts';
import { rotateAddresses, type CompressedMessage } from '../codec/compress.ts';
import { decodeQuery, type Request } from '../codec/decode.ts';
import { encodeReply } from '../codec/encode.ts';
import { failedReply, type Query, type Reply, type ReuseConditions } from '../message.ts';
import { outcomeOfReuse, type CacheOutcome } from '../plugins/cache.ts';
import { familyOf, type DnsMetrics, type QueryMetrics } from './dns-metrics.ts';
import { BoundedCache } from '../../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../../base/rollbacks.ts';

export interface Zone {
  readonly zone: string;
  readonly rotate: boolean;
  readonly resolve: (query: Query) => Reply | Promise<Reply>;
  /** Counts a lookup for the plugin `cache`, which does not see the queries that get an encoded answer. */
  readonly countReuse: ((outcome: CacheOutcome) => void) | undefined;
}

export interface ResponderOptions {
  /** Returns the zone that serves a name; undefined when there is none. */
  readonly zoneFor: (name: string) => Zone | undefined;
  /** The value of the metrics label `server`, for example dns://:53. */
  readonly server: string;
}

export interface ResponderDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: DnsMetrics;
  /** Reports an unexpected error in a plugin, which the client receives as SERVFAIL. */
  readonly reportError: (query: Query, err: unknown) => void;
}

/** An encoded answer. Identical queries receive it with their own id. */
interface CachedResponse {
  readonly message: CompressedMessage;
  readonly freshness: ReuseConditions;
  readonly rotate: boolean;
  readonly metrics: QueryMetrics;
  readonly zone: Zone | undefined;
  readonly outcome: CacheOutcome;
}

const cacheEntriesMax = 10_000;
/** One answer over TCP can have 64 KiB. */
const cacheBytesMax = 8 * 1024 * 1024;
/** Longer queries are rare and not cached, which bounds the memory of the cache. */
const questionBytesMax = 300;

/**
 * Answers DNS messages. Decoding, resolving and encoding takes about 60 us. Most queries are repetitions, so encoded
 * answers are cached for as long as the data they were computed from is unchanged.
 */
export class Responder {
  readonly #options: ResponderOptions;
  readonly #deps: ResponderDependencies;
  readonly #cache = new UntilRollback(() => new BoundedCache<string, CachedResponse>(cacheEntriesMax, cacheBytesMax));
  constructor(options: ResponderOptions, deps: ResponderDependencies) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Answers a message: calls `send` once, immediately or later, or never if the message must not be answered. */
  respond(message: Buffer, transport: Query['transport'], client: string, send: (response: Buffer) => void): void {
    const startMs = this.#deps.clock.monotonicMs();
    // The key has all bytes except the id: queries with different flags or options are answered separately.
    const key =
      message.length <= questionBytesMax ? transport + familyOf(client) + message.toString('latin1', 2) : undefined;
    const cached = key === undefined ? undefined : this.#find(key, startMs);
    if (cached !== undefined) {
      send(this.#copy(cached, message));
      cached.metrics.answered(this.#secondsSince(startMs), message.length, cached.message.bytes.length);
      cached.zone?.countReuse?.(cached.outcome);
      return;
    }
    const request = decodeQuery(message, transport, client);
    if (request === undefined) return;
    if (Buffer.isBuffer(request)) {
      send(request);
      return;
    }
    this.#resolve(request, key, startMs, send);
  }

  #secondsSince(startMs: number): number {
    return (this.#deps.clock.monotonicMs() - startMs) / 1000;
  }

  #find(key: string, nowMs: number): CachedResponse | undefined {
    const cached = this.#cache.value.get(key);
    if (cached === undefined) return undefined;
    const { tokens, untilMs } = cached.freshness;
    let fresh = nowMs < untilMs;
    for (const token of tokens) fresh &&= token.valid;
    if (fresh) return cached;
    this.#cache.value.delete(key);
    return undefined;
  }

  #copy({ message, rotate }: Pick<CachedResponse, 'message' | 'rotate'>, requested: Buffer): Buffer {
    const response = Buffer.allocUnsafe(message.bytes.length);
    message.bytes.copy(response);
    if (rotate && message.addresses.length > 1)
      rotateAddresses(message, response, randomInt(this.#deps.random, 0, message.addresses.length));
    requested.copy(response, 0, 0, 2);
    return response;
  }

  #resolve(request: Request, key: string | undefined, startMs: number, send: (response: Buffer) => void): void {
    const { query, fault } = request;
    const zone = fault === undefined ? this.#options.zoneFor(query.name) : undefined;
    const finish = (reply: Reply): void => {
      const metrics = this.#deps.metrics.query(this.#options.server, zone?.zone ?? '', query, reply.rcode);
      const message = encodeReply(request, reply);
      const rotate =
        zone?.rotate === true && reply.answers.every((record) => record.type === 'A' || record.type === 'AAAA');
      if (key !== undefined && reply.freshness !== undefined)
        this.#store(key, {
          message,
          freshness: reply.freshness,
          rotate,
          metrics,
          zone,
          outcome: outcomeOfReuse(reply),
        });
      send(this.#copy({ message, rotate }, request.bytes));
      metrics.answered(this.#secondsSince(startMs), request.bytes.length, message.bytes.length);
    };
    const fail = (err: unknown): void => {
      this.#deps.metrics.counter('coredns_panics_total').value++;
      this.#deps.reportError(query, err);
      finish(failedReply('SERVFAIL'));
    };
    if (zone === undefined) {
      finish(failedReply(fault === 'BADVERS' ? 'NOERROR' : (fault ?? 'REFUSED')));
      return;
    }
    try {
      const reply = zone.resolve(query);
      if (reply instanceof Promise) reply.then(finish).catch(fail);
      else finish(reply);
    } catch (err) {
      fail(err);
    }
  }

  #store(key: string, cached: CachedResponse): void {
    this.#cache.value.set(key, cached, cached.message.bytes.length);
  }
}
