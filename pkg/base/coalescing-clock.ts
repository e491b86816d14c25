import { DerivedClock, SystemClock, type Clock, type Timer } from './clock.ts';

const tickMs = 5_000;
/** A timer may fire up to this much early, so that a slow callback does not skip a whole tick. */
const earlyMaxMs = 1_000;

interface Tick {
  readonly timer: Timer;
  readonly callbacks: Set<() => void>;
}

/**
 * Coalesces timers onto a five-second tick, so that an idle process wakes up less often.
 *
 *   after 10 s, set at 1.3 s, 2.9 s and 4.0 s   all fire at 15 s
 *   after 10 s, set at 15.1 s                   fires at 25 s
 *
 * Delays of less than five seconds are not coalesced.
 */
export class CoalescingClock extends DerivedClock {
  readonly #ticks = new Map<number, Tick>();

  after(delayMs: number, callback: () => void): Timer {
    if (delayMs < tickMs || delayMs === Infinity) return this.source.after(delayMs, callback);
    const number = Math.ceil((this.monotonicMs() + delayMs - earlyMaxMs) / tickMs);
    const { callbacks, timer } = this.#ticks.get(number) ?? this.#add(number);
    // Wrap the callback, because the same function may be scheduled twice.
    const run = (): void => callback();
    callbacks.add(run);
    return {
      cancel: () => {
        if (!callbacks.delete(run) || callbacks.size > 0) return;
        timer.cancel();
        this.#ticks.delete(number);
      },
    };
  }
  #add(number: number): Tick {
    const callbacks = new Set<() => void>();
    const timer = this.source.after(number * tickMs - this.monotonicMs(), () => {
      this.#ticks.delete(number);
      for (const callback of callbacks) {
        callbacks.delete(callback);
        callback();
      }
    });
    const tick = { timer, callbacks };
    this.#ticks.set(number, tick);
    return tick;
  }
}

let ticks: CoalescingClock | undefined;

/**
 * Returns a coalescing clock for periodic work that need not be punctual. Waking an idle process for a separate timer
 * costs more than most such work.
 */
export function relaxed(clock: Clock): Clock {
  if (clock.relaxed !== undefined) return clock.relaxed;
  return clock instanceof SystemClock ? (ticks ??= new CoalescingClock(clock)) : clock;
}
