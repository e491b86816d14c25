import { endsWithin, type Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/log.ts';

const progressMs = 3000;
/** Upstream gives a peer's connection five seconds. A peer on the same busy host may need longer. */
export const silenceMaxMs = 10_000;

/** Waits for the next step of a snapshot stream. Rejects when the other side stays silent. */
export async function unlessSilent<T>(clock: Clock, step: Promise<T>): Promise<T> {
  if (await endsWithin(clock, silenceMaxMs, Promise.allSettled([step]))) return step;
  throw new Error(`the snapshot stream has made no progress for ${silenceMaxMs} ms`);
}

/** Logs the progress of a snapshot every few seconds; logs nothing for a quick one. */
export class SnapshotProgress {
  readonly #what: string;
  readonly #peer: bigint;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #startedMs: number;
  #loggedMs: number;
  bytes = 0;
  constructor(what: string, peer: bigint, clock: Clock, logger: Logger) {
    this.#what = what;
    this.#peer = peer;
    this.#clock = clock;
    this.#logger = logger;
    this.#startedMs = clock.monotonicMs();
    this.#loggedMs = this.#startedMs;
  }
  add(bytes: number): void {
    this.bytes += bytes;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#loggedMs < progressMs) return;
    this.#loggedMs = nowMs;
    this.#log('in progress');
  }
  done(): void {
    if (this.#loggedMs !== this.#startedMs) this.#log('complete');
  }
  #log(state: string): void {
    this.#logger.info(
      {
        peer: this.#peer.toString(16),
        state,
        bytes: this.bytes,
        seconds: Math.round((this.#clock.monotonicMs() - this.#startedMs) / 1000),
      },
      this.#what,
    );
  }
}
