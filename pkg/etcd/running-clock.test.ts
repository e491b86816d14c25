import { VirtualClock, type Clock, type Timer } from '../base/clock.ts';
import { relaxed } from '../base/coalescing-clock.ts';
import { RunningClock } from './running-clock.ts';

/** Simulates a paused process: time passes, and all timers that are due fire afterwards. */
class StoppableClock extends VirtualClock {
  #stoppedMs = 0;
  readonly fired: number[] = [];
  override monotonicMs(): number {
    return super.monotonicMs() + this.#stoppedMs;
  }
  override after(delayMs: number, callback: () => void): Timer {
    return super.after(delayMs, () => {
      this.fired.push(super.monotonicMs());
      callback();
    });
  }
  stopFor(ms: number): void {
    this.#stoppedMs += ms;
  }
}

const turn = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve);
  });

describe('a clock that only advances while the process runs', () => {
  let real: StoppableClock;
  let clock: RunningClock;
  beforeEach(() => {
    real = new StoppableClock();
    clock = new RunningClock(real);
  });
  afterEach(() => {
    clock.stop();
    expect(real.pendingTimers).toBe(0);
  });

  test('equals real time while the process runs', () => {
    const began = clock.monotonicMs();
    const fired: number[] = [];
    clock.after(1000, () => fired.push(clock.monotonicMs() - began));
    real.advance(3000);
    expect(fired).toEqual([1000]);
    expect(clock.monotonicMs() - began).toBe(3000);
    expect(clock.lostMs).toBe(0);
  });

  test('stops while the process is paused, so that deadlines keep their distance', async () => {
    const began = clock.monotonicMs();
    const fired: number[] = [];
    clock.after(1000, () => fired.push(clock.monotonicMs() - began));
    real.advance(500);
    real.stopFor(60_000);
    real.advance(300);
    expect(fired).toEqual([]);
    real.advance(1000);
    await turn();
    expect(fired).toHaveLength(1);
    expect(clock.lostMs).toBeGreaterThan(59_000);
    expect(clock.monotonicMs() - began).toBeLessThan(2100);
  });

  test('after a pause, due timers wait once until the sockets are read, and can still be cancelled', async () => {
    const order: string[] = [];
    clock.after(100, () => order.push('tick'));
    const never = clock.after(100, () => order.push('called off'));
    real.stopFor(5000);
    real.advance(100);
    order.push('sockets');
    never.cancel();
    await turn();
    expect(order).toEqual(['sockets', 'tick']);
    real.advance(5000);
    expect(order).toHaveLength(2);
  });
});

describe('a clock that rarely wakes its process', () => {
  let real: StoppableClock;
  let clock: RunningClock;
  /** Counts the instants at which timers fire. */
  const wakes = (): number => new Set(real.fired).size;
  beforeEach(() => {
    real = new StoppableClock();
    clock = new RunningClock(real, 600);
  });
  afterEach(() => {
    clock.stop();
    expect(real.pendingTimers).toBe(0);
  });

  test('a pause counts only until shortly after the next timer was due', async () => {
    const began = clock.monotonicMs();
    real.stopFor(60_000);
    real.advance(500);
    await turn();
    expect(clock.monotonicMs() - began).toBe(600);
    clock.after(300, () => undefined);
    real.stopFor(60_000);
    real.advance(300);
    expect(clock.monotonicMs() - began).toBe(600 + 400);
    expect(clock.lostMs).toBe(120_800 - 1000);
    await turn();
  });

  test('periodic work shares its wakeups with other timers', () => {
    const runs = { a: 0, b: 0, tick: 0 };
    const timers: Partial<Record<keyof typeof runs, Timer>> = {};
    const repeat = (on: Clock, everyMs: number, name: keyof typeof runs): void => {
      timers[name] = on.after(everyMs, () => {
        runs[name]++;
        repeat(on, everyMs, name);
      });
    };
    repeat(relaxed(clock), 500, 'a');
    real.advance(30);
    repeat(relaxed(clock), 2000, 'b');
    real.advance(59_970);
    expect(runs).toEqual({ a: 120, b: 29, tick: 0 });
    expect(wakes()).toBe(120);
    repeat(clock, 300, 'tick');
    real.advance(60_000);
    expect(runs.tick).toBe(200);
    expect(runs.a).toBeGreaterThanOrEqual(120 + 99);
    expect(wakes()).toBeLessThanOrEqual(120 + 201);
    timers.tick?.cancel();
  });
});
