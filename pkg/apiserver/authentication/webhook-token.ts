import { hmacSha256 } from '../../base/digest.ts';
import { isJsonObject, textOrEmpty, textsOf } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import type { JsonClient } from '../outgoing/json-client.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { TokenAuthenticator, TokenIdentity } from './token-authenticator.ts';
import { isListed } from '../../api/list-search.ts';

export interface WebhookTokenOptions {
  /** --authentication-token-webhook-version */
  readonly version: 'v1' | 'v1beta1';
  /** --authentication-token-webhook-cache-ttl; 0: no cache. */
  readonly cacheTtlMs: number;
  /** The audiences of this server, for responses without any. */
  readonly audiences: readonly string[];
}

const callMs = 30_000;
const decisionsMax = 4096;

interface ReviewResult {
  readonly identity: TokenIdentity | undefined;
  readonly error?: string;
  readonly expiresMs: number;
}

/**
 * Authenticates tokens by sending TokenReviews to a webhook. Accepted and rejected tokens are cached; failed calls
 * reject the request and are not cached.
 */
export class WebhookTokenAuthenticator implements TokenAuthenticator {
  readonly #client: JsonClient;
  readonly #options: WebhookTokenOptions;
  readonly #salt: Buffer;
  readonly #answers = new UntilRollback(() => new BoundedCache<string, ReviewResult>(decisionsMax));
  constructor(client: JsonClient, options: WebhookTokenOptions, random: Random) {
    this.#client = client;
    this.#options = options;
    this.#salt = random.bytes(32);
  }

  async authenticateToken(
    token: string,
    audiences: readonly string[],
    nowMs: number,
  ): Promise<TokenIdentity | undefined> {
    const key = hmacSha256(this.#salt, `${audiences.join('\0')}\0\0${token}`).toString('base64');
    let response = this.#answers.value.get(key);
    if (response === undefined || response.expiresMs <= nowMs) {
      response = await this.#query(token, audiences, nowMs);
      if (this.#options.cacheTtlMs > 0) this.#answers.value.set(key, response);
    }
    if (response.error !== undefined) throw new Error(response.error);
    return response.identity;
  }

  async #query(token: string, audiences: readonly string[], nowMs: number): Promise<ReviewResult> {
    const review = await this.#client.post(
      {
        kind: 'TokenReview',
        apiVersion: `authentication.k8s.io/${this.#options.version}`,
        metadata: {},
        spec: { token, ...(audiences.length === 0 ? {} : { audiences }) },
        status: { user: {} },
      },
      { timeoutMs: callMs },
    );
    const status = isJsonObject(review['status']) ? review['status'] : {};
    const expiresMs = nowMs + this.#options.cacheTtlMs;
    if (status['authenticated'] !== true) {
      const error = textOrEmpty(status['error']);
      return { identity: undefined, expiresMs, ...(error === '' ? {} : { error }) };
    }
    const held = textsOf(status['audiences']);
    const granted =
      held.length > 0
        ? audiences.filter((audience) => isListed(held, audience))
        : audiences.filter((audience) => this.#options.audiences.includes(audience));
    if (audiences.length > 0 && granted.length === 0) return { identity: undefined, expiresMs };
    const user = isJsonObject(status['user']) ? status['user'] : {};
    const extra = isJsonObject(user['extra']) ? user['extra'] : {};
    return {
      identity: {
        user: {
          name: textOrEmpty(user['username']),
          uid: textOrEmpty(user['uid']),
          groups: textsOf(user['groups']),
          extra: Object.fromEntries(Object.entries(extra).map(([name, value]) => [name, textsOf(value)])),
        },
        audiences: granted,
      },
      expiresMs,
    };
  }
}
