import type { Clock, Timer } from '../base/clock.ts';

/** How late a timer of a running process may be. */
const lateMaxMs = 100;
/**
 * The minimum time that counts between two readings, even if a timer is overdue, because the event loop may be busy.
 */
const stepMinMs = 200;
/** Timers may fire a fraction of a millisecond early. */
const earlyMaxMs = 1;
/**
 * Timers due this soon after a tick run in it. Otherwise work with a period of exactly one tick would miss every other
 * one.
 */
const tickSlackMs = 10;

/**
 * Monotonic time that stops while the process gets no CPU time, because it is stopped, starved or swapped out. Election
 * timeouts, deadlines and leases use it: after a pause, peers need time to respond, and this process needs time to read
 * their responses.
 *
 *   real     0 100 200 300 -------- stopped -------- 5300 5400
 *   running  0 100 200 300                            500  600
 *
 * A process that waits for its next timer does not run either, so a pause shows only as a late timer. A periodic tick
 * ensures that there always is one: a pause counts for at most the time until the next timer plus `lateMaxMs`.
 *
 * A timer that is due when the process resumes waits until the sockets have been read. `nowMs` is wall time.
 */
export class RunningClock implements Clock {
  readonly #clock: Clock;
  readonly #tickMs: number;
  #seenMs: number;
  #runningMs: number;
  #tick: Timer | undefined;
  #tickDueMs = 0;
  /** The process has just resumed and has not polled its sockets yet. */
  #isBehind = false;
  /** Total time without CPU, for metrics. */
  lostMs = 0;
  /** For periodic work. Its timers fire on a tick, up to one tick late, so that they do not wake an idle process. */
  readonly relaxed: TickTimers;
  /** `pauseMaxMs` is the maximum time that a pause counts for. It must be at least 200. */
  constructor(clock: Clock, pauseMaxMs = stepMinMs) {
    this.#clock = clock;
    this.#tickMs = Math.max(stepMinMs, pauseMaxMs) - lateMaxMs;
    this.#seenMs = clock.monotonicMs();
    this.#runningMs = this.#seenMs;
    this.relaxed = new TickTimers(this);
    this.#scheduleTick();
  }
  nowMs(): number {
    return this.#clock.nowMs();
  }
  monotonicMs(): number {
    return this.#read(this.#tickDueMs);
  }
  after(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs;
    let timer: Timer;
    let timerDueMs: number;
    let cancelled = false;
    const run = (): void => {
      if (!cancelled) callback();
    };
    const fire = (): void => {
      const leftMs = dueMs - this.#read(Math.min(timerDueMs, this.#tickDueMs));
      if (leftMs >= earlyMaxMs) set(Math.ceil(leftMs));
      else if (this.#isBehind) setImmediate(run);
      else callback();
      this.#tickEarly();
    };
    const set = (inMs: number): void => {
      timerDueMs = this.#seenMs + inMs;
      timer = this.#clock.after(inMs, fire);
    };
    set(delayMs);
    return {
      cancel: () => {
        cancelled = true;
        timer.cancel();
      },
    };
  }
  /** Stops the tick. The clock must not be used afterwards. */
  stop(): void {
    this.#tick?.cancel();
    this.#tick = undefined;
    this.relaxed.clear();
  }
  /** Reads the clock. `dueMs` is when the process would have read it had it not been paused. */
  #read(dueMs: number): number {
    const nowMs = this.#clock.monotonicMs();
    const lostMs = nowMs - Math.max(this.#seenMs + stepMinMs, dueMs + lateMaxMs);
    this.#runningMs += nowMs - this.#seenMs;
    this.#seenMs = nowMs;
    if (lostMs > 0) {
      this.#runningMs -= lostMs;
      this.lostMs += lostMs;
      this.#isBehind = true;
      // After the event loop has polled.
      setImmediate(() => {
        this.#isBehind = false;
      });
    }
    return this.#runningMs;
  }
  #scheduleTick(): void {
    this.#tickDueMs = this.#seenMs + this.#tickMs;
    this.#tick = this.#clock.after(this.#tickMs, () => {
      this.monotonicMs();
      this.#tickNow();
    });
  }
  #tickNow(): void {
    this.#scheduleTick();
    if (this.#isBehind) setImmediate(() => this.relaxed.fire());
    else this.relaxed.fire();
  }
  /** Piggybacks the tick on another timer once half of the interval has passed, to save a wakeup. */
  #tickEarly(): void {
    if (this.#tick === undefined || this.#tickDueMs - this.#seenMs > this.#tickMs / 2) return;
    this.#tick.cancel();
    this.#tickNow();
  }
}

interface Waiting {
  readonly dueMs: number;
  readonly callback: () => void;
}

/** Timers that fire together, when `fire` is called. */
class TickTimers implements Clock {
  readonly #clock: Clock;
  readonly #waiting = new Set<Waiting>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  nowMs(): number {
    return this.#clock.nowMs();
  }
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }
  after(delayMs: number, callback: () => void): Timer {
    const waiting = { dueMs: this.monotonicMs() + delayMs, callback };
    this.#waiting.add(waiting);
    return { cancel: () => this.#waiting.delete(waiting) };
  }
  /** Runs the timers that are due, but not timers that they add. */
  fire(): void {
    const nowMs = this.monotonicMs();
    for (const waiting of [...this.#waiting])
      if (waiting.dueMs < nowMs + tickSlackMs && this.#waiting.delete(waiting)) waiting.callback();
  }
  clear(): void {
    this.#waiting.clear();
  }
}
