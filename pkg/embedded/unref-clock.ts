import type { Clock, Timer } from '../base/clock.ts';

const timerLimitMs = 2 ** 31 - 1;

/** The time of day, with timers that do not keep a process alive: it may end while they wait. None waits longer than 24 days. */
export class UnrefClock implements Clock {
  nowMs(): number {
    return Date.now();
  }
  monotonicMs(): number {
    return performance.now();
  }
  after(delayMs: number, callback: () => void): Timer {
    const handle = setTimeout(callback, Math.min(Math.max(0, delayMs), timerLimitMs)).unref();
    return { cancel: () => clearTimeout(handle) };
  }
}
