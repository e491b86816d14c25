import { sha256 } from '../../base/digest.ts';
import type { Random } from '../../base/random.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { TokenAuthenticator, TokenIdentity } from './token-authenticator.ts';

const entriesMax = 4096;
const successTtlMs = 10_000;

interface Entry {
  readonly identity: Promise<TokenIdentity | undefined>;
  readonly expiresMs: number;
}

/**
 * Caches the identity of a token for ten seconds, so that the token of a deleted pod stops working within that time.
 * Failures are not cached. Tokens are stored only as salted hashes; concurrent requests with one token share a lookup.
 */
export class TokenCache implements TokenAuthenticator {
  readonly #inner: TokenAuthenticator;
  readonly #salt: string;
  readonly #entries = new UntilRollback(() => new BoundedCache<string, Entry>(entriesMax));
  constructor(inner: TokenAuthenticator, random: Random) {
    this.#inner = inner;
    this.#salt = random.bytes(32).toString('base64');
  }

  /** Drops all entries, for example when the trusted issuers have changed. */
  clear(): void {
    this.#entries.reset();
  }

  async authenticateToken(
    token: string,
    audiences: readonly string[],
    nowMs: number,
  ): Promise<TokenIdentity | undefined> {
    const key = sha256(`${this.#salt}${audiences.join('\0')}\0\0${token}`).toString('base64');
    const known = this.#entries.value.get(key);
    if (known !== undefined && nowMs < known.expiresMs) return known.identity;
    const entry: Entry = {
      identity: this.#inner.authenticateToken(token, audiences, nowMs),
      expiresMs: nowMs + successTtlMs,
    };
    this.#entries.value.set(key, entry);
    try {
      const identity = await entry.identity;
      if (identity === undefined) this.#entries.value.delete(key);
      return identity;
    } catch (err) {
      this.#entries.value.delete(key);
      throw err;
    }
  }
}
