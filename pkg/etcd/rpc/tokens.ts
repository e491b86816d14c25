import type { Caller, Sessions } from '../server/access-rules.ts';

/**
 * Issues and verifies the tokens of authenticated callers. Simple tokens are random, stored in every member's memory,
 * and expire when unused; a JWT carries signed claims, and no member stores it.
 */
export interface Tokens {
  /** Returns the random part of a token, which the log entry of the login distributes; '' for tokens without state. */
  newPrefix(): string;
  /**
   * Returns the token of a login. `announced` is the token that the log entry made from the prefix, if there was one.
   * Throws TokenError verifyOnly.
   */
  issue(username: string, authRevision: number, announced: string): Promise<string>;
  /** Returns the caller, or undefined for a forged, expired or unknown token. `authRevision` is the present one. */
  verify(token: string, authRevision: number): Caller | undefined;
  /** Returns the index of the log entry that must be applied before `verify` can know the token; 0 for none. */
  indexOf(token: string): number;
  /** Receives logins and changes of users from the log. */
  readonly sessions: Sessions;
}
