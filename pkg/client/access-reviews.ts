import { sha256 } from '../base/digest.ts';
import { BoundedCache } from '../base/collections/bounded-cache.ts';
import type { Clock } from '../base/clock.ts';
import { UntilRollback } from '../base/rollbacks.ts';
import type { TokenReview } from '../generated/types/authentication-v1.ts';
import type { ResourceAttributes } from '../generated/types/authorization-v1.ts';
import type { ApiClient } from './api-client.ts';

export interface RequestUser {
  readonly name: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

export interface AccessDecision {
  readonly allowed: boolean;
  readonly reason: string;
}

/** How long review results are cached. */
export interface ReviewLifetimes {
  readonly userMs: number;
  readonly allowedMs: number;
  readonly deniedMs: number;
}

const entriesMax = 1000;
const deadlineMs = 10_000;

class TtlCache<T> {
  readonly #entries = new UntilRollback(
    () => new BoundedCache<string, { readonly value: T; readonly untilMs: number }>(entriesMax),
  );
  readonly #clock: Clock;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  get(key: string): T | undefined {
    const kept = this.#entries.value.get(key);
    return kept !== undefined && kept.untilMs > this.#clock.monotonicMs() ? kept.value : undefined;
  }
  set(key: string, value: T, ttlMs: number): void {
    this.#entries.value.set(key, { value, untilMs: this.#clock.monotonicMs() + ttlMs });
  }
}

/**
 * Delegates authentication and authorization to the API server with TokenReviews and SubjectAccessReviews. Used by the
 * kubelet, and by other components through `pkg/apiserver/delegated`. Rejects while the API server is unreachable.
 */
export class AccessReviews {
  readonly #client: () => ApiClient | undefined;
  readonly #lifetimes: ReviewLifetimes;
  readonly #users: TtlCache<RequestUser>;
  readonly #decisions: TtlCache<AccessDecision>;
  constructor(client: () => ApiClient | undefined, clock: Clock, lifetimes: ReviewLifetimes) {
    this.#client = client;
    this.#lifetimes = lifetimes;
    this.#users = new TtlCache(clock);
    this.#decisions = new TtlCache(clock);
  }

  /** Returns the user of a bearer token, or undefined when it is not valid. */
  async userOf(token: string): Promise<RequestUser | undefined> {
    const key = sha256(token).toString('base64');
    const known = this.#users.get(key);
    if (known !== undefined) return known;
    const response = (await this.#post('/apis/authentication.k8s.io/v1/tokenreviews', {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenReview',
      spec: { token },
    })) as Partial<TokenReview>;
    const found = response.status?.user;
    if (response.status?.authenticated !== true || found === undefined) return undefined;
    const user: RequestUser = {
      name: found.username ?? '',
      groups: found.groups ?? [],
      ...(found.uid === undefined ? {} : { uid: found.uid }),
      ...(found.extra === undefined ? {} : { extra: found.extra as Record<string, string[]> }),
    };
    this.#users.set(key, user, this.#lifetimes.userMs);
    return user;
  }

  decide(user: RequestUser, resourceAttributes: Partial<ResourceAttributes>): Promise<AccessDecision> {
    return this.#decide(user, { resourceAttributes });
  }

  /** Authorizes a non-resource path, such as /metrics. */
  decidePath(user: RequestUser, path: string, verb: string): Promise<AccessDecision> {
    return this.#decide(user, { nonResourceAttributes: { path, verb } });
  }

  async #decide(user: RequestUser, attributes: object): Promise<AccessDecision> {
    const key = JSON.stringify([user, attributes]);
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    const response = (await this.#post('/apis/authorization.k8s.io/v1/subjectaccessreviews', {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SubjectAccessReview',
      spec: {
        user: user.name,
        groups: user.groups,
        ...(user.uid === undefined ? {} : { uid: user.uid }),
        ...(user.extra === undefined ? {} : { extra: user.extra }),
        ...attributes,
      },
    })) as { status?: { allowed?: boolean; reason?: string } };
    const decision = { allowed: response.status?.allowed === true, reason: response.status?.reason ?? '' };
    this.#decisions.set(key, decision, decision.allowed ? this.#lifetimes.allowedMs : this.#lifetimes.deniedMs);
    return decision;
  }

  async #post(path: string, body: object): Promise<unknown> {
    const client = this.#client();
    if (client === undefined) throw new Error('no API server is configured for access reviews');
    return client.raw('POST', path, body, { deadlineMs });
  }
}
