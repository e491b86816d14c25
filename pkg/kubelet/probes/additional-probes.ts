import type { Clock, Timer } from '../../base/clock.ts';
import type { Probe } from '../../generated/types/core-v1.ts';

interface Pace {
  /** The shortest interval between two attempts of one probe. */
  readonly intervalMsMin: number;
  /** The time after an attempt in which the node starts no other. */
  readonly nodePauseMs: number;
}

const requestPace: Pace = { intervalMsMin: 50, nodePauseMs: 20 };
/** The runtime starts several processes for each command, and they compete with the program that is starting. */
const commandPace: Pace = { intervalMsMin: 150, nodePauseMs: 100 };
/** An interval is this share of the time that the container has needed so far. */
const intervalShare = 0.1;

interface Series {
  readonly attempt: () => Promise<void>;
  readonly pace: Pace;
  readonly periodMs: number;
  readonly startMs: number;
  timer?: Timer;
  isCanceled: boolean;
}

/**
 * Decides when the probes of starting containers run between their regular attempts. The intervals of each probe grow
 * until they reach its period. All probes of the node take turns, so more containers do not cause more attempts.
 */
export class AdditionalProbes {
  readonly #clock: Clock;
  /** The series whose interval has passed, oldest first. */
  readonly #due = new Set<Series>();
  #nextTurnMs = -Infinity;
  #turnTimer: Timer | undefined;
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `attempt`, which must not reject, until the result is canceled or the regular period is as frequent. */
  start(probe: Probe, attempt: () => Promise<void>): Timer {
    const series: Series = {
      attempt,
      pace: probe.exec === undefined ? requestPace : commandPace,
      periodMs: (probe.periodSeconds ?? 10) * 1000,
      startMs: this.#clock.monotonicMs(),
      isCanceled: false,
    };
    this.#waitForInterval(series);
    return { cancel: () => this.#cancel(series) };
  }

  #cancel(series: Series): void {
    series.isCanceled = true;
    series.timer?.cancel();
    if (this.#due.delete(series)) this.#takeTurns();
  }

  #waitForInterval(series: Series): void {
    const ageMs = this.#clock.monotonicMs() - series.startMs;
    const intervalMs = Math.max(series.pace.intervalMsMin, Math.round(ageMs * intervalShare));
    if (series.isCanceled || intervalMs >= series.periodMs) return;
    series.timer = this.#clock.after(intervalMs, () => {
      this.#due.add(series);
      this.#takeTurns();
    });
  }

  #takeTurns(): void {
    this.#turnTimer?.cancel();
    for (const series of this.#due) {
      const nowMs = this.#clock.monotonicMs();
      if (nowMs < this.#nextTurnMs) {
        this.#turnTimer = this.#clock.after(this.#nextTurnMs - nowMs, () => this.#takeTurns());
        return;
      }
      this.#due.delete(series);
      this.#nextTurnMs = nowMs + series.pace.nodePauseMs;
      void series.attempt().then(() => this.#waitForInterval(series));
    }
  }
}
