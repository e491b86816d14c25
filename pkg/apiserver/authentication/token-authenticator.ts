import type { User } from '../contracts/user.ts';

export interface TokenIdentity {
  readonly user: User;
  /** The requested audiences for which the token is valid; empty when this kind of token has none. */
  readonly audiences: readonly string[];
}

/**
 * Returns undefined when the token is not of this kind. Throws when it is, and is invalid. Empty `audiences`: any
 * audience is accepted.
 */
export interface TokenAuthenticator {
  authenticateToken(token: string, audiences: readonly string[], nowMs: number): Promise<TokenIdentity | undefined>;
}

/**
 * Tries each authenticator in turn and returns the first identity. If none accepts the token, throws the first error.
 */
export class TokenUnion implements TokenAuthenticator {
  readonly #members: readonly TokenAuthenticator[];
  constructor(members: readonly TokenAuthenticator[]) {
    this.#members = members;
  }
  async authenticateToken(
    token: string,
    audiences: readonly string[],
    nowMs: number,
  ): Promise<TokenIdentity | undefined> {
    let rejection: unknown;
    for (const member of this.#members) {
      try {
        const identity = await member.authenticateToken(token, audiences, nowMs);
        if (identity !== undefined) return identity;
      } catch (err) {
        rejection ??= err;
      }
    }
    if (rejection !== undefined) throw rejection;
    return undefined;
  }
}
