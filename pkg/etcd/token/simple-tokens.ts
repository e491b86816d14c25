import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Caller } from '../server/access-rules.ts';
import type { Sessions } from '../server/access-rules.ts';
import type { Tokens } from '../rpc/tokens.ts';

const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
const prefixLength = 16;
/** Limit of stored tokens. Beyond it the least recently used one is dropped, and its owner authenticates again. */
const tokensMax = 100_000;

interface Session {
  readonly username: string;
  expiresAtMs: number;
}

/**
 * Random tokens such as `abcdefghijklmnop.17`: 16 random characters and the index of the login's log entry, which
 * another member must have applied before it can verify the token.
 */
export class SimpleTokens implements Tokens, Sessions {
  readonly sessions: Sessions = this;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #ttlMs: number;
  /** In order of last use. */
  readonly #known = new Map<string, Session>();
  constructor(clock: Clock, random: Random, ttlMs: number) {
    this.#clock = clock;
    this.#random = random;
    this.#ttlMs = ttlMs;
  }
  newPrefix(): string {
    let prefix = '';
    // Bytes from 248 on are skipped, because they would make the first letters more likely.
    while (prefix.length < prefixLength)
      prefix += [...this.#random.bytes(2 * prefixLength)]
        .filter((byte) => byte < 4 * letters.length)
        .map((byte) => letters[byte % letters.length])
        .join('');
    return prefix.slice(0, prefixLength);
  }
  issue(_username: string, _authRevision: number, announced: string): Promise<string> {
    return Promise.resolve(announced);
  }
  verify(token: string, authRevision: number): Caller | undefined {
    const session = this.#known.get(token);
    if (session === undefined) return undefined;
    this.#known.delete(token);
    if (session.expiresAtMs <= this.#clock.monotonicMs()) return undefined;
    this.#remember(token, session.username);
    return { username: session.username, revision: authRevision };
  }
  indexOf(token: string): number {
    const index = Number(/^\w{16}\.(\d{1,15})$/.exec(token)?.[1] ?? 0);
    return this.#known.has(token) ? 0 : index;
  }

  opened(token: string, username: string): void {
    this.#remember(token, username);
    for (const [oldest, { expiresAtMs }] of this.#known) {
      if (expiresAtMs > this.#clock.monotonicMs() && this.#known.size <= tokensMax) break;
      this.#known.delete(oldest);
    }
  }
  closed(username: string): void {
    for (const [token, session] of this.#known) if (session.username === username) this.#known.delete(token);
  }
  closedAll(): void {
    this.#known.clear();
  }
  #remember(token: string, username: string): void {
    this.#known.set(token, { username, expiresAtMs: this.#clock.monotonicMs() + this.#ttlMs });
  }
}
