import type { Clock, Timer } from '../../base/clock.ts';

const timerLimitMs = 2 ** 31 - 1;

/** A system clock whose timers do not keep the process alive. Delays are capped at 24 days. */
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
