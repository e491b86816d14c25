import { SystemClock, type Clock, type Timer } from './clock.ts';

const beatMs = 5_000;
/** A timer may fire up to this much early, so that a slow callback does not skip a whole tick. */
const earlyMaxMs = 1_000;

interface Beat {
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
export class CoalescingClock implements Clock {
  readonly #clock: Clock;
  readonly #beats = new Map<number, Beat>();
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
    if (delayMs < beatMs || delayMs === Infinity) return this.#clock.after(delayMs, callback);
    const number = Math.ceil((this.monotonicMs() + delayMs - earlyMaxMs) / beatMs);
    const { callbacks, timer } = this.#beats.get(number) ?? this.#add(number);
    // Wrap the callback, because the same function may be scheduled twice.
    const run = (): void => callback();
    callbacks.add(run);
    return {
      cancel: () => {
        if (!callbacks.delete(run) || callbacks.size > 0) return;
        timer.cancel();
        this.#beats.delete(number);
      },
    };
  }
  #add(number: number): Beat {
    const callbacks = new Set<() => void>();
    const timer = this.#clock.after(number * beatMs - this.monotonicMs(), () => {
      this.#beats.delete(number);
      for (const callback of callbacks) {
        callbacks.delete(callback);
        callback();
      }
    });
    const beat = { timer, callbacks };
    this.#beats.set(number, beat);
    return beat;
  }
}

let beats: CoalescingClock | undefined;

/**
 * Returns a coalescing clock for periodic work that need not be punctual. Waking an idle process for a separate timer
 * costs more than most such work.
 */
export function relaxed(clock: Clock): Clock {
  if (clock.relaxed !== undefined) return clock.relaxed;
  return clock instanceof SystemClock ? (beats ??= new CoalescingClock(clock)) : clock;
}
