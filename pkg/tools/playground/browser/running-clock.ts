import { VirtualClock, type Clock, type Timer } from '../../../base/clock.ts';

/** If wall time advances this much more than monotonic time, the host was suspended. */
const suspendThresholdMs = 1000;

/**
 * A VirtualClock that advances at the rate of a source clock. `jump` moves it ahead of the source, and it never goes
 * back. After the host was suspended, overdue timers fire once.
 */
export class RunningClock extends VirtualClock {
  readonly #source: Clock;
  readonly #jumped: () => void;
  /** The source's readings at the last synchronization. */
  #synced: { readonly nowMs: number; readonly monotonicMs: number };
  #alarm: { readonly atMs: number; readonly timer: Timer } | undefined;

  /** `jumped` is called after each jump ahead. */
  constructor(source: Clock, startMs: number, jumped: () => void = () => undefined) {
    super(startMs);
    this.#source = source;
    this.#jumped = jumped;
    this.#synced = { nowMs: source.nowMs(), monotonicMs: source.monotonicMs() };
  }

  override nowMs(): number {
    return Math.floor(this.monotonicMs());
  }
  override monotonicMs(): number {
    return super.monotonicMs() + this.#elapsedMs();
  }
  override after(delayMs: number, callback: () => void): Timer {
    const timer = super.after(Math.max(0, delayMs) + this.#elapsedMs(), callback);
    this.#setAlarm();
    return timer;
  }
  override jump(deltaMs: number): void {
    super.jump(this.#sync() + Math.max(0, deltaMs));
    this.#setAlarm();
    if (deltaMs > 0) this.#jumped();
  }
  override advance(deltaMs: number): void {
    super.advance(this.#sync() + Math.max(0, deltaMs));
    this.#setAlarm();
    if (deltaMs > 0) this.#jumped();
  }
  /** Stops firing timers. */
  stop(): void {
    this.#alarm?.timer.cancel();
    this.#alarm = { atMs: -Infinity, timer: { cancel: () => undefined } };
  }

  /** Returns the time that has elapsed on the source since the last synchronization. */
  #elapsedMs(): number {
    const ranMs = this.#source.monotonicMs() - this.#synced.monotonicMs;
    const passedMs = this.#source.nowMs() - this.#synced.nowMs;
    return passedMs - ranMs > suspendThresholdMs ? passedMs : ranMs;
  }

  #sync(): number {
    const elapsedMs = this.#elapsedMs();
    this.#synced = { nowMs: this.#source.nowMs(), monotonicMs: this.#source.monotonicMs() };
    // The alarm's deadline is stale now.
    this.#alarm?.timer.cancel();
    this.#alarm = undefined;
    return elapsedMs;
  }

  #setAlarm(): void {
    const atMs = this.nextDueMs;
    if (atMs === undefined || (this.#alarm !== undefined && this.#alarm.atMs <= atMs)) return;
    this.#alarm?.timer.cancel();
    const delayMs = Math.max(0, Math.ceil(atMs - this.monotonicMs()));
    this.#alarm = { atMs, timer: this.#source.after(delayMs, () => this.jump(0)) };
  }
}
