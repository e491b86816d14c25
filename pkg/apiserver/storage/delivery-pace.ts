import type { Clock } from '../../base/clock.ts';

/** Changes are delivered at once as long as delivering them takes less than this. */
const briefMs = 1;
/** Watchers that get a change in one turn of the event loop. */
const perTurn = 10;
/** On a busy server a turn is long, so more watchers get their changes in it. Otherwise their queues would overflow. */
const perMsOfTurn = 2;
/** The duration of a delivery includes the requests that ran meanwhile, so it can be much longer than its cost. */
const pauseMsMax = 100;

/**
 * Paces delivery to watchers. Changes are delivered immediately, but after a delivery to many watchers the next changes
 * wait for as long as that took. A burst of changes then reaches each watcher as one batch, and other requests keep
 * half of the CPU time.
 *
 * Requests run after every few watchers instead of waiting for all of them. While a request waits for etcd, the next
 * watchers are served: with 200 watchers, a single writer makes 40% more changes per second.
 */
export class DeliveryPace {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'after'>;
  #waiting: (() => void)[] = [];
  #isFree = true;
  constructor(clock: Pick<Clock, 'monotonicMs' | 'after'>) {
    this.#clock = clock;
  }

  /** Calls `wake` when its watcher should check for changes. */
  readonly schedule = (wake: () => void): void => {
    this.#waiting.push(wake);
    if (!this.#isFree) return;
    this.#isFree = false;
    queueMicrotask(() => this.#wakeAll());
  };

  #wakeAll(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#wakeFrom(waiting, 0, perTurn, this.#clock.monotonicMs());
  }

  #wakeFrom(waiting: readonly (() => void)[], first: number, count: number, startMs: number): void {
    const [next, turnStartMs] = [first + count, this.#clock.monotonicMs()];
    for (const wake of waiting.slice(first, next)) wake();
    // By then, these watchers' writes have reached their sockets.
    setImmediate(() => {
      const nowMs = this.#clock.monotonicMs();
      if (next < waiting.length) {
        this.#wakeFrom(waiting, next, Math.max(perTurn, Math.floor((nowMs - turnStartMs) * perMsOfTurn)), startMs);
        return;
      }
      const tookMs = nowMs - startMs;
      if (tookMs < briefMs) this.#goOn();
      else this.#clock.after(Math.min(tookMs, pauseMsMax), () => this.#goOn());
    });
  }

  #goOn(): void {
    if (this.#waiting.length === 0) this.#isFree = true;
    else this.#wakeAll();
  }
}
