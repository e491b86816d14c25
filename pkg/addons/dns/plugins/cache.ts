import type { Clock } from '../../../base/clock.ts';
import type { CacheOptions } from '../corefile/cache-options.ts';
import { mapRecords, type Query, type Reply } from '../message.ts';
import { isInZone } from '../names.ts';
import { mapReply, type Plugin } from './plugin.ts';
import { BoundedCache } from '../../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../../base/rollbacks.ts';

type Kind = 'success' | 'denial' | 'failure';

interface Entry {
  readonly reply: Reply;
  readonly storedMs: number;
  readonly expiresMs: number;
  /** No refresh of the expired entry starts before this time. */
  recheckMs?: number;
}

/** A hit with or without records, or a miss. */
export type CacheOutcome = 'success' | 'denial' | 'miss';

export interface CacheMetrics {
  readonly count: (outcome: CacheOutcome) => void;
  readonly followSize: (type: 'success' | 'denial', size: () => number) => void;
}

/** Returns how this plugin would count another query for a reply that can be reused. */
export function outcomeOfReuse({ answers, freshness }: Reply): CacheOutcome {
  if ((freshness?.tokens.length ?? 0) > 0) return 'miss';
  return answers.length > 0 ? 'success' : 'denial';
}

/**
 * Caches answers of other servers for as long as their TTL allows. Answers with invalidation tokens are not cached,
 * because their source already keeps them up to date. Identical queries share one pending request.
 */
export function cachePlugin(options: CacheOptions, clock: Clock, metrics: CacheMetrics): Plugin {
  const cache = new AnswerCache(options, clock);
  metrics.followSize('success', () => cache.sizeOf('success'));
  metrics.followSize('denial', () => cache.sizeOf('denial') + cache.sizeOf('failure'));
  const inFlight = new Map<string, Promise<Reply>>();
  return (next) => (query) => {
    if (!options.zones.some((zone) => isInZone(query.name, zone))) return next(query);
    const key = `${query.name} ${query.question.type} ${query.dnssecOk ? 'd' : ''}${query.checkingDisabled ? 'c' : ''}`;
    const fetch = (): Reply | Promise<Reply> => {
      const pending = inFlight.get(key);
      if (pending !== undefined) return pending;
      const reply = next(query);
      if (!(reply instanceof Promise)) return cache.keep(key, query, reply);
      const kept = reply.then((response) => cache.keep(key, query, response)).finally(() => inFlight.delete(key));
      inFlight.set(key, kept);
      return kept;
    };
    const found = cache.find(key);
    if (found !== undefined && !found.stale) {
      metrics.count(outcomeOfReuse(found.reply));
      return withQuestionCase(found.reply, query);
    }
    metrics.count('miss');
    if (found === undefined) return mapReply(fetch(), (reply) => withQuestionCase(reply, query));
    const stale = withQuestionCase(found.reply, query);
    if (!cache.startRefresh(key)) return stale;
    const fresh = mapReply(fetch(), (reply) => (reply.rcode === 'SERVFAIL' ? stale : withQuestionCase(reply, query)));
    if (!(fresh instanceof Promise)) return options.staleMode === 'verify' ? fresh : stale;
    // The refresh continues in the background. Its failure does not matter, because the stale answer is served.
    const verified = fresh.catch(() => stale);
    if (options.staleMode === 'immediate') return stale;
    if (options.staleVerifyMs === 0) return verified;
    return new Promise((resolve) => {
      const timer = clock.after(options.staleVerifyMs, () => resolve(stale));
      void verified.then(resolve).finally(() => timer.cancel());
    });
  };
}

/** The limit of the replies of each kind. One reply of another server can have thousands of records. */
const replyBytesMax = 16 * 1024 * 1024;

/** Estimates the memory of decoded records. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return 16 + value.length;
  if (typeof value !== 'object' || value === null) return 8;
  return Object.values(value).reduce((sum: number, part) => sum + sizeOf(part), 16);
}

class AnswerCache {
  readonly #options: CacheOptions;
  readonly #clock: Clock;
  readonly #entries: UntilRollback<Readonly<Record<Kind, BoundedCache<string, Entry>>>>;
  constructor(options: CacheOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
    const cacheOf = ({ entriesMax }: CacheOptions['success']): BoundedCache<string, Entry> =>
      new BoundedCache(entriesMax, replyBytesMax);
    this.#entries = new UntilRollback(() => ({
      success: cacheOf(options.success),
      denial: cacheOf(options.denial),
      failure: cacheOf(options.denial),
    }));
  }

  sizeOf(kind: Kind): number {
    return this.#entries.value[kind].size;
  }

  find(key: string): { readonly reply: Reply; readonly stale: boolean } | undefined {
    const nowMs = this.#clock.monotonicMs();
    for (const entries of Object.values(this.#entries.value)) {
      const entry = entries.get(key);
      if (entry === undefined) continue;
      if (nowMs < entry.expiresMs) return { reply: this.#aged(entry, nowMs), stale: false };
      if (nowMs < entry.expiresMs + this.#options.staleMs)
        return { reply: withTtl(entry.reply, () => this.#options.staleTtl), stale: true };
      entries.delete(key);
    }
    return undefined;
  }

  /** Returns false if an expired entry's last refresh is too recent. One that succeeds replaces the entry. */
  startRefresh(key: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const { success, denial } = this.#entries.value;
    const entry = success.get(key) ?? denial.get(key);
    if (entry === undefined) return true;
    if (nowMs < (entry.recheckMs ?? -Infinity)) return false;
    entry.recheckMs = nowMs + this.#options.staleRecheckMs;
    return true;
  }

  keep(key: string, query: Query, reply: Reply): Reply {
    const kind = kindOf(reply);
    if (kind === undefined || (reply.freshness?.tokens.length ?? 0) > 0) return reply;
    const seconds = kind === 'failure' ? this.#options.failureMs / 1000 : this.#seconds(kind, query, reply);
    const entries = this.#entries.value[kind];
    if (seconds <= 0) return reply;
    const storedMs = this.#clock.monotonicMs();
    if (kind !== 'failure') for (const others of Object.values(this.#entries.value)) others.delete(key);
    entries.set(
      key,
      { reply, storedMs, expiresMs: storedMs + seconds * 1000 },
      sizeOf([reply.answers, reply.authorities, reply.additionals]),
    );
    return reply;
  }

  #seconds(kind: 'success' | 'denial', query: Query, reply: Reply): number {
    const limits = this.#options[kind];
    if (limits.disabled.some((zone) => isInZone(query.name, zone))) return 0;
    const ttls = (kind === 'success' ? reply.answers : reply.authorities).map((record) =>
      record.type === 'SOA' ? Math.min(record.ttl ?? 0, record.data.minimum ?? 0) : (record.ttl ?? 0),
    );
    return Math.min(limits.ttlMax, Math.max(limits.ttlMin, Math.min(...ttls)));
  }

  /** Returns the answer with reduced TTLs. It can be reused until the TTL decreases by another second. */
  #aged({ reply, storedMs, expiresMs }: Entry, nowMs: number): Reply {
    const age = this.#options.keepTtl ? 0 : Math.floor((nowMs - storedMs) / 1000);
    const left = Math.ceil((expiresMs - nowMs) / 1000);
    return {
      ...withTtl(reply, (ttl) => Math.max(0, Math.min(ttl - age, left))),
      freshness: { tokens: [], untilMs: Math.min(expiresMs, storedMs + (age + 1) * 1000) },
    };
  }
}

function kindOf({ rcode, answers, authorities, truncated }: Reply): Kind | undefined {
  if (truncated === true) return undefined;
  if (rcode === 'SERVFAIL' || rcode === 'NOTIMP') return 'failure';
  if (rcode !== 'NOERROR' && rcode !== 'NXDOMAIN') return undefined;
  if (answers.length > 0) return rcode === 'NOERROR' ? 'success' : undefined;
  // A negative answer without an SOA record has no TTL and must not be cached (RFC 2308).
  return authorities.some((record) => record.type === 'SOA') ? 'denial' : undefined;
}

function withTtl(reply: Reply, change: (ttl: number) => number): Reply {
  return mapRecords(reply, (record) => ({ ...record, ttl: change(record.ttl ?? 0) }));
}

/** Writes the name in the answers with the same case as in this client's question. */
export function withQuestionCase(reply: Reply, { question, name }: Query): Reply {
  if (reply.answers.every((record) => record.name === question.name || record.name.toLowerCase() !== name))
    return reply;
  return {
    ...reply,
    answers: reply.answers.map((record) =>
      record.name.toLowerCase() === name ? { ...record, name: question.name } : record,
    ),
  };
}
