import type { Clock } from '../clock.ts';
import type { Step } from './step.ts';

/** Records the durations of consecutive stages of one operation. Used only while a dashboard is connected. */
export class StageTimes {
  readonly parts: NonNullable<Step['parts']>[number][] = [];
  readonly startMs: number;
  readonly #clock: Clock;
  #lastMs: number;
  constructor(clock: Clock) {
    this.#clock = clock;
    this.startMs = this.#lastMs = clock.monotonicMs();
  }

  get tookMs(): number {
    return this.#lastMs - this.startMs;
  }

  /** Ends the current stage and records it as `name`. */
  mark(name: string, detail?: string): void {
    const nowMs = this.#clock.monotonicMs();
    this.parts.push({ name, tookMs: nowMs - this.#lastMs, ...(detail !== undefined && { says: detail }) });
    this.#lastMs = nowMs;
  }
}
