import { at } from '../../api/behavior.ts';
import type { Clock } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { aggregateTexts } from './plugin.ts';

export type EventLimitType = 'Server' | 'Namespace' | 'User' | 'SourceAndObject';

export interface EventLimit {
  readonly type: EventLimitType;
  readonly qps: number;
  readonly burst: number;
  /** Limit of buckets; the least recently used one is dropped. */
  readonly cacheSize: number;
}

interface Bucket {
  tokens: number;
  atMs: number;
}

const keys: Readonly<Record<EventLimitType, (attributes: AdmissionAttributes) => string>> = {
  Server: () => '',
  Namespace: ({ namespace }) => namespace,
  User: ({ user }) => user.name,
  SourceAndObject: ({ object }) =>
    [
      at(object, 'source', 'component'),
      at(object, 'source', 'host'),
      ...['kind', 'namespace', 'name', 'uid', 'apiVersion'].map((field) => at(object, 'involvedObject', field)),
    ]
      .map((value) => (typeof value === 'string' ? value : ''))
      .join(''),
};

/** Token buckets, one per key of one limit. They refill over time. */
class Limiter {
  readonly #limit: EventLimit;
  readonly #clock: Clock;
  readonly #buckets = new UntilRollback(() => new Map<string, Bucket>());
  constructor(limit: EventLimit, clock: Clock) {
    this.#limit = limit;
    this.#clock = clock;
  }

  /** Takes a token. Returns undefined on success, otherwise the reason. */
  charge(attributes: AdmissionAttributes): string | undefined {
    const { type, qps, burst, cacheSize } = this.#limit;
    const key = keys[type](attributes);
    const nowMs = this.#clock.monotonicMs();
    const bucket = this.#buckets.value.get(key) ?? { tokens: burst, atMs: nowMs };
    bucket.tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.atMs) * qps) / 1000);
    bucket.atMs = nowMs;
    this.#buckets.value.delete(key);
    this.#buckets.value.set(key, bucket);
    const oldest = this.#buckets.value.size > cacheSize ? this.#buckets.value.keys().next().value : undefined;
    if (oldest !== undefined) this.#buckets.value.delete(oldest);
    if (bucket.tokens < 1) return `limit reached on type ${type} for key ${key}`;
    bucket.tokens -= 1;
    return undefined;
  }
}

/**
 * Rejects events beyond a configured rate: per server, namespace, user, or source and object. An event counts against
 * every limit, even when another one rejects it.
 */
export function eventRateLimit(limits: readonly EventLimit[], clock: Clock): AdmissionPlugin {
  const limiters = limits.map((limit) => new Limiter(limit, clock));
  return {
    name: 'EventRateLimit',
    handles: (operation, { group, resource }) =>
      (operation === 'CREATE' || operation === 'UPDATE') && group === '' && resource === 'events',
    validate: (attributes) => {
      if (attributes.dryRun) return Promise.resolve();
      const reached = limiters.flatMap((limiter) => limiter.charge(attributes) ?? []);
      if (reached.length === 0) return Promise.resolve();
      return Promise.reject(new ApiError(429, 'TooManyRequests', `Too many requests: ${aggregateTexts(reached)}`));
    },
  };
}
