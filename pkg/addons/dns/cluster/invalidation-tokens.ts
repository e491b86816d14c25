import type { InvalidationToken } from '../message.ts';

interface MutableToken extends InvalidationToken {
  valid: boolean;
}

/** Maximum number of tokens. When it is reached, all are invalidated, which drops all cached answers. */
const tokensMax = 50_000;

/**
 * Invalidates cached answers. A key names data that an answer was computed from, including missing objects, so that the
 * creation of a Service invalidates the answer that it does not exist:
 *
 *   const token = tokens.get('service/default/web');   // token.valid is true
 *   tokens.invalidate('service/default/web');          // now false, permanently; get() returns a new token
 */
export class InvalidationTokens {
  readonly #current = new Map<string, MutableToken>();

  get(key: string): InvalidationToken {
    const known = this.#current.get(key);
    if (known !== undefined) return known;
    if (this.#current.size >= tokensMax) for (const other of [...this.#current.keys()]) this.invalidate(other);
    const token: MutableToken = { valid: true };
    this.#current.set(key, token);
    return token;
  }

  invalidate(key: string): void {
    const token = this.#current.get(key);
    if (token === undefined) return;
    token.valid = false;
    this.#current.delete(key);
  }
}
