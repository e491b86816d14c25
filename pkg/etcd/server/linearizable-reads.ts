import type { Clock, Timer } from '../../base/clock.ts';
import type { ReadState } from '../raft/types.ts';
import { EtcdError } from '../wire/errors.ts';

/** A round without a response is retried after this time, because the message or the leader may be lost. */
const retryMs = 500;

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (err: Error) => void;
}

interface Round {
  readonly context: string;
  readonly waiters: readonly Waiter[];
  readonly startedMs: number;
  /** The last attempt was sent to a leader. */
  sentToLeader: boolean;
}

export interface LinearizableReadOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Sends the request for a round; returns false without a leader. */
  readonly requestReadIndex: (context: string) => boolean;
  readonly nextContext: () => string;
  readonly appliedIndex: () => number;
}

/**
 * Makes reads linearizable without a log entry. All waiting reads share one round to the leader, which confirms its
 * leadership and returns its commit index. Once that is applied here, the local state is at least as new as anything
 * that was visible when the reads arrived. Reads that arrive during a round wait for the next one, because the commit
 * index of the present one may be too old for them.
 */
export class LinearizableReads {
  readonly #options: LinearizableReadOptions;
  #waiting: Waiter[] = [];
  #round: Round | undefined;
  #timer: Timer | undefined;
  #confirmed: { readonly index: number; readonly waiters: readonly Waiter[] }[] = [];
  #beginning = false;
  #stopped = false;
  /** The number of rounds without a response in time, and of those among them without a leader. */
  slow = 0;
  failed = 0;
  constructor(options: LinearizableReadOptions) {
    this.#options = options;
  }

  /** Resolves when the local state may be read. Rejects with timeout or stopped. */
  wait(): Promise<void> {
    if (this.#stopped) return Promise.reject(new EtcdError('stopped'));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      if (this.#round === undefined) this.#beginSoon();
    });
  }

  /** Resolves when the entry at `index` is applied. Rejects with stopped. */
  waitForIndex(index: number): Promise<void> {
    if (this.#stopped) return Promise.reject(new EtcdError('stopped'));
    return new Promise((resolve, reject) => {
      this.#confirmed.push({ index, waiters: [{ resolve, reject }] });
      this.applied();
    });
  }

  onReadState(read: ReadState): void {
    const round = this.#round;
    if (round === undefined || round.context !== read.context) return;
    this.#timer?.cancel();
    this.#round = undefined;
    this.#confirmed.push({ index: read.index, waiters: round.waiters });
    this.applied();
    if (this.#waiting.length > 0) this.#begin();
  }

  /** Call it when the applied index has advanced. */
  applied(): void {
    if (this.#confirmed.length === 0) return;
    const index = this.#options.appliedIndex();
    const due = this.#confirmed.filter((round) => round.index <= index);
    this.#confirmed = this.#confirmed.filter((round) => round.index > index);
    for (const { waiters } of due) for (const waiter of waiters) waiter.resolve();
  }

  /** Retries the present round at once. Call it when there is a new leader. */
  retryRound(): void {
    if (this.#round !== undefined) this.#request(this.#round);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    const all = [
      ...this.#waiting,
      ...(this.#round?.waiters ?? []),
      ...this.#confirmed.flatMap((round) => round.waiters),
    ];
    this.#waiting = [];
    this.#confirmed = [];
    this.#round = undefined;
    for (const waiter of all) waiter.reject(new EtcdError('stopped'));
  }

  /**
   * Reads from many clients arrive together. Starting a round with the first would leave the others to the next round,
   * and halve the throughput of clients that wait for each response.
   */
  #beginSoon(): void {
    if (this.#beginning) return;
    this.#beginning = true;
    queueMicrotask(() => {
      this.#beginning = false;
      if (this.#round === undefined && this.#waiting.length > 0) this.#begin();
    });
  }
  #begin(): void {
    const round = {
      context: this.#options.nextContext(),
      waiters: this.#waiting,
      startedMs: this.#options.clock.monotonicMs(),
      sentToLeader: false,
    };
    this.#waiting = [];
    this.#round = round;
    this.#request(round);
  }
  #request(round: Round): void {
    this.#timer?.cancel();
    this.#timer = this.#options.clock.after(retryMs, () => this.#unanswered(round));
    round.sentToLeader = this.#options.requestReadIndex(round.context);
  }
  #unanswered(round: Round): void {
    if (this.#round !== round) return;
    if (this.#options.clock.monotonicMs() - round.startedMs < this.#options.timeoutMs) {
      this.#request(round);
      return;
    }
    this.#round = undefined;
    this.slow++;
    if (!round.sentToLeader) this.failed++;
    for (const waiter of round.waiters) waiter.reject(new EtcdError('timeout'));
    if (this.#waiting.length > 0) this.#begin();
  }
}
