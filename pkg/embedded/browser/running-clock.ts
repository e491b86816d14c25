import { VirtualClock, type Clock, type Timer } from '../../base/clock.ts';

/** A computer whose time of day is so much further than its running time has slept meanwhile. */
const sleptMs = 1000;

/**
 * A VirtualClock that runs by itself, as fast as the clock that it is made with: `jump` moves it ahead of that one. It never
 * goes back. After a time in which nothing ran, as of a computer that slept, timers fire once, late.
 */
export class RunningClock extends VirtualClock {
  readonly #source: Clock;
  readonly #jumped: () => void;
  /** The source's times up to which this clock has gone with it. */
  #taken: { readonly nowMs: number; readonly monotonicMs: number };
  #alarm: { readonly atMs: number; readonly timer: Timer } | undefined;

  /** `jumped` is called whenever it has got further ahead. */
  constructor(source: Clock, startMs: number, jumped: () => void = () => undefined) {
    super(startMs);
    this.#source = source;
    this.#jumped = jumped;
    this.#taken = { nowMs: source.nowMs(), monotonicMs: source.monotonicMs() };
  }

  override nowMs(): number {
    return Math.floor(this.monotonicMs());
  }
  override monotonicMs(): number {
    return super.monotonicMs() + this.#untakenMs();
  }
  override after(delayMs: number, callback: () => void): Timer {
    const timer = super.after(Math.max(0, delayMs) + this.#untakenMs(), callback);
    this.#setAlarm();
    return timer;
  }
  override jump(deltaMs: number): void {
    super.jump(this.#take() + Math.max(0, deltaMs));
    this.#setAlarm();
    if (deltaMs > 0) this.#jumped();
  }
  override advance(deltaMs: number): void {
    super.advance(this.#take() + Math.max(0, deltaMs));
    this.#setAlarm();
    if (deltaMs > 0) this.#jumped();
  }
  /** It stands still, and no timer fires any more. */
  stop(): void {
    this.#alarm?.timer.cancel();
    this.#alarm = { atMs: -Infinity, timer: { cancel: () => undefined } };
  }

  /** What the source has gone on since. */
  #untakenMs(): number {
    const ranMs = this.#source.monotonicMs() - this.#taken.monotonicMs;
    const passedMs = this.#source.nowMs() - this.#taken.nowMs;
    return passedMs - ranMs > sleptMs ? passedMs : ranMs;
  }

  #take(): number {
    const untakenMs = this.#untakenMs();
    this.#taken = { nowMs: this.#source.nowMs(), monotonicMs: this.#source.monotonicMs() };
    // It was set before this clock moved.
    this.#alarm?.timer.cancel();
    this.#alarm = undefined;
    return untakenMs;
  }

  #setAlarm(): void {
    const atMs = this.nextDueMs;
    if (atMs === undefined || (this.#alarm !== undefined && this.#alarm.atMs <= atMs)) return;
    this.#alarm?.timer.cancel();
    const delayMs = Math.max(0, Math.ceil(atMs - this.monotonicMs()));
    this.#alarm = { atMs, timer: this.#source.after(delayMs, () => this.jump(0)) };
  }
}
