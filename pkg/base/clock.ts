/** A pending timer. Cancelling twice, or after it fired, does nothing. */
export interface Timer {
  cancel(): void;
}

/**
 * The only source of time. It is injected into everything that waits or records a time, so that tests and the simulator
 * can replace it. `nowMs` is wall time in milliseconds since the epoch and may jump; `monotonicMs` never decreases.
 */
export interface Clock {
  nowMs(): number;
  monotonicMs(): number;
  /** Runs `callback` once after `delayMs` (0 or more, any size). */
  after(delayMs: number, callback: () => void): Timer;
  /** A variant of this clock whose timers are coalesced, and may fire late or slightly early. See `relaxed`. */
  readonly relaxed?: Clock;
}

const timerLimitMs = 2 ** 31 - 1;

export class SystemClock implements Clock {
  nowMs(): number {
    return Date.now();
  }
  monotonicMs(): number {
    return performance.now();
  }
  after(delayMs: number, callback: () => void): Timer {
    if (delayMs > timerLimitMs) {
      let inner: Timer | undefined;
      const handle = setTimeout(() => {
        inner = this.after(delayMs - timerLimitMs, callback);
      }, timerLimitMs);
      return {
        cancel: () => {
          clearTimeout(handle);
          inner?.cancel();
        },
      };
    }
    const handle = setTimeout(callback, Math.max(0, delayMs));
    return { cancel: () => clearTimeout(handle) };
  }
}

/** A clock that reads its time from another one, and differs only in its timers. */
export abstract class DerivedClock implements Clock {
  protected readonly source: Clock;
  constructor(source: Clock) {
    this.source = source;
  }
  nowMs(): number {
    return this.source.nowMs();
  }
  monotonicMs(): number {
    return this.source.monotonicMs();
  }
  abstract after(delayMs: number, callback: () => void): Timer;
}

/** Lets the event loop poll the sockets once between two timers. */
const socketPollMs = 1;

/**
 * Runs `callback` after `delayMs`, but only once pending socket data has been read. A process that was starved of CPU
 * runs its timers before it polls its sockets, and would otherwise time out on a peer whose response has already
 * arrived.
 */
export function afterIoTimeout(clock: Clock, delayMs: number, callback: () => void): Timer {
  let timer = clock.after(delayMs, () => {
    timer = clock.after(socketPollMs, callback);
  });
  return { cancel: () => timer.cancel() };
}

interface Pending {
  readonly atMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/**
 * A clock that moves only when `advance` is called. Timers due at the same instant fire in the order in which they were
 * set.
 */
export class VirtualClock implements Clock {
  #nowMs: number;
  #order = 0;
  /** Sorted by firing order. */
  readonly #pending: Pending[] = [];
  constructor(startMs = 0) {
    this.#nowMs = startMs;
  }
  nowMs(): number {
    return this.#nowMs;
  }
  monotonicMs(): number {
    return this.#nowMs;
  }
  after(delayMs: number, callback: () => void): Timer {
    const entry = { atMs: this.#nowMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#pending.splice(this.#indexOf(entry), 0, entry);
    return { cancel: () => void this.#take(entry) };
  }
  /**
   * Finds the position of an entry by binary search, because each request sets and cancels timers among hundreds of
   * pending ones.
   */
  #indexOf({ atMs, order }: Pending): number {
    let [low, high] = [0, this.#pending.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#pending[middle] as Pending;
      if (other.atMs < atMs || (other.atMs === atMs && other.order < order)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
  /** Returns false if the timer has already fired or was cancelled. */
  #take(entry: Pending): boolean {
    const place = this.#indexOf(entry);
    if (this.#pending[place] !== entry) return false;
    this.#pending.splice(place, 1);
    return true;
  }
  /** Moves the clock forward and runs the timers that fall due, in order. */
  advance(deltaMs: number): void {
    const targetMs = this.#nowMs + deltaMs;
    for (let next = this.#pending[0]; next !== undefined && next.atMs <= targetMs; next = this.#pending[0]) {
      this.#pending.shift();
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.callback();
    }
    this.#nowMs = targetMs;
  }
  /**
   * Moves time forward in one step, as when a host resumes from suspend. Each timer that becomes due fires once, late.
   */
  jump(deltaMs: number): void {
    this.#nowMs += deltaMs;
    const due = this.#pending.filter(({ atMs }) => atMs <= this.#nowMs);
    for (const entry of due) if (this.#take(entry)) entry.callback();
  }
  /**
   * Advances the clock and waits for `settle` before each timer, for code that awaits between timers. The default waits
   * for promises, but not for file I/O.
   */
  async advanceAsync(deltaMs: number, settle: () => Promise<void> = settlePromises): Promise<void> {
    const targetMs = this.#nowMs + deltaMs;
    await settle();
    for (let next = this.#pending[0]; next !== undefined && next.atMs <= targetMs; next = this.#pending[0]) {
      this.advance(next.atMs - this.#nowMs);
      await settle();
    }
    this.advance(targetMs - this.#nowMs);
    await settle();
  }
  get pendingTimers(): number {
    return this.#pending.length;
  }
  /** The due time of the earliest timer. */
  get nextDueMs(): number | undefined {
    return this.#pending[0]?.atMs;
  }
}

async function settlePromises(): Promise<void> {
  for (let i = 0; i < 5; i++)
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
}

/**
 * Runs `callback` at about the time when `monotonicMs` reaches `atMs`. Timers are inexact: a caller that must not be
 * early reads the clock and calls again. The delay is rounded up to whole milliseconds, because a remainder too small
 * to change the sum would never elapse.
 */
export function atTime(clock: Clock, atMs: number, callback: () => void): Timer {
  return clock.after(Math.ceil(atMs - clock.monotonicMs()), callback);
}

/**
 * Resolves after `delayMs`; rejects with the signal's reason when it aborts first. Removes its timer and its listener
 * in both cases.
 */
export function sleep(
  clock: Clock,
  delayMs: number,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason as Error);
      return;
    }
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason as Error);
    };
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Resolves to true when `work` resolves, or to false after `timeoutMs`. The work continues, and must not reject. */
export function endsWithin(clock: Clock, timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.after(timeoutMs, () => resolve(false));
    void work.then(() => {
      timer.cancel();
      resolve(true);
    });
  });
}
