import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';

/** How often a connection is checked while it waits for its client. */
const checkIntervalMs = 10_000;

/** The timeout for each phase in which a connection waits for its client. */
const limitsMs = {
  /** The preface and the first SETTINGS frame. */
  greeting: 10_000,
  /** The rest of a header block. */
  headers: 30_000,
  /** Flushing the socket after everything was written. */
  rest: 60_000,
  /** The client closing its side of the connection after that. */
  close: 10_000,
};

/** The phase that a connection is waiting in. `sign` changes whenever the client makes progress. */
export interface Waiting {
  readonly kind: keyof typeof limitsMs | 'request';
  readonly sign: unknown;
}

export interface IdleTimeoutOptions {
  readonly clock: Clock;
  /** The idle timeout; undefined for none. */
  readonly idleMs: number | undefined;
  /** Returns what the connection waits for; undefined when that has no limit. */
  readonly waiting: () => Waiting | undefined;
  /** Drops responses that the client does not read. Returns whether others are still pending. */
  readonly dropStalled: (nowMs: number) => boolean;
  readonly giveUp: (kind: Waiting['kind']) => void;
}

/** Enforces the timeouts of one connection. Runs a timer only while the connection waits for its client. */
export class IdleTimeouts {
  readonly #options: IdleTimeoutOptions;
  #timer: Timer | undefined;
  /** The wait at the last check and when it started; undefined if there was none. */
  #seen: (Waiting & { readonly sinceMs: number }) | undefined;
  #stopped = false;
  constructor(options: IdleTimeoutOptions) {
    this.#options = options;
    this.#seen = { kind: 'greeting', sign: undefined, sinceMs: options.clock.monotonicMs() };
    this.begin();
  }

  /** Call this when the connection may have started waiting. */
  begin(): void {
    if (this.#timer !== undefined || this.#stopped) return;
    this.#timer = relaxed(this.#options.clock).after(checkIntervalMs, () => {
      this.#timer = undefined;
      this.#check();
    });
  }
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  #check(): void {
    const { clock, idleMs = Infinity, waiting, dropStalled, giveUp } = this.#options;
    const nowMs = clock.monotonicMs();
    if (dropStalled(nowMs)) this.begin();
    const now = waiting();
    if (now === undefined) {
      this.#seen = undefined;
      return;
    }
    if (this.#seen?.kind !== now.kind || this.#seen.sign !== now.sign) this.#seen = { ...now, sinceMs: nowMs };
    const limitMs = now.kind === 'request' ? idleMs : limitsMs[now.kind];
    if (nowMs - this.#seen.sinceMs >= limitMs) giveUp(now.kind);
    if (limitMs < Infinity) this.begin();
  }
}
