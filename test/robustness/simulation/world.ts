import type { Clock, Timer } from '../../../pkg/base/clock.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { drainMicrotasks } from './microtasks.ts';
import { Trace } from './trace.ts';

/** Thrown when a check fails; ends the run. */
export class Violation extends Error {
  override readonly name = 'Violation';
  /** The name of the check. */
  readonly rule: string;
  constructor(rule: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.rule = rule;
  }
}

/** Limit of events at one instant; more mean an endless loop. */
const atOnceMax = 100_000;

/** One process of a member, from start to crash, with which its pending events end. Also used for each client. */
export class Life {
  readonly owner: number;
  readonly number: number;
  alive = true;
  paused = false;
  /** Later events of the process wait until this time. */
  busyUntil = 0;
  /** Events that fell due while it was paused, in order. */
  held: Pending[] = [];
  constructor(owner: number, number: number) {
    this.owner = owner;
    this.number = number;
  }
}

interface Pending {
  at: number;
  readonly order: number;
  readonly life: Life;
  readonly kind: string;
  readonly work: () => void;
  cancelled: boolean;
}

/**
 * Virtual time and the queue of events. `step` runs the next event and all microtasks that it causes, so that nothing
 * is pending between two steps. While `attach`ed, `setImmediate` of the code under test schedules an event of the
 * present process.
 */
export class World {
  readonly seed: number;
  readonly random: SeededRandom;
  readonly trace = new Trace();
  now = 0;
  steps = 0;
  /** The process of the last step. */
  ran: Life;
  /** The process whose code runs at present. */
  current: Life;
  readonly #root = new Life(0, 0);
  readonly #queue: Pending[] = [];
  #order = 0;
  #atOnce = 0;
  #violation: Violation | undefined;

  constructor(seed: number) {
    this.seed = seed;
    // Scrambled, because adjacent seeds of this generator produce similar first numbers.
    this.random = new SeededRandom(Math.imul(seed, 0x9e3779b1) ^ (seed >>> 7));
    this.current = this.#root;
    this.ran = this.#root;
  }
  get root(): Life {
    return this.#root;
  }

  chance(probability: number): boolean {
    return this.random.next() < probability;
  }
  /** A whole number in [low, high). */
  int(low: number, high: number): number {
    return low + Math.floor(this.random.next() * (high - low));
  }
  between(low: number, high: number): number {
    return low + this.random.next() * (high - low);
  }
  pick<T>(from: readonly T[]): T {
    return from[this.int(0, from.length)] as T;
  }

  /** The time for the code that runs at present, which is later than `now` when its process has been busy since. */
  get present(): number {
    return Math.max(this.now, this.current.busyUntil);
  }
  /** Keeps the running process busy: its clock advances while the other processes continue. */
  spend(durationMs: number): void {
    this.current.busyUntil = this.present + durationMs;
  }

  /** Runs `work` for the process `life` after `delayMs`, unless it has ended by then. */
  after(delayMs: number, life: Life, kind: string, work: () => void): Timer {
    const pending: Pending = {
      at: this.present + Math.max(0, delayMs),
      order: this.#order++,
      life,
      kind,
      work,
      cancelled: false,
    };
    this.#push(pending);
    return {
      cancel: () => {
        pending.cancelled = true;
      },
    };
  }

  /** Reports a violation. The run ends with the first one after the present step. */
  fail(rule: string, message: string, cause?: unknown): void {
    this.#violation ??= new Violation(rule, message, cause === undefined ? {} : { cause });
  }

  /** Runs the next event. Returns false when there is none. Throws Violation. */
  step(): boolean {
    const next = this.#pop();
    if (next === undefined) return false;
    if (next.at > this.now) this.#atOnce = 0;
    else if (++this.#atOnce > atOnceMax)
      throw new Violation(
        'time-moves',
        `${atOnceMax} events at one instant, the last of them ${next.kind} of member ${next.life.owner}`,
      );
    this.now = Math.max(this.now, next.at);
    this.ran = this.#root;
    if (next.cancelled || !next.life.alive) return true;
    if (next.life.paused) {
      next.life.held.push(next);
      return true;
    }
    if (next.life.busyUntil > this.now) {
      next.at = next.life.busyUntil;
      this.#push(next);
      return true;
    }
    this.steps++;
    this.ran = next.life;
    this.#run(next.life, next.kind, next.work);
    return true;
  }

  /** Runs something outside of any event, microtasks included. */
  enter(life: Life, kind: string, work: () => void): void {
    this.#run(life, kind, work);
  }

  /** Resumes a paused process. It handles either its overdue timers first, or its messages. */
  resume(life: Life): void {
    life.paused = false;
    const timersFirst = this.chance(0.5);
    const held = timersFirst
      ? [...life.held.filter(({ kind }) => kind === 'timer'), ...life.held.filter(({ kind }) => kind !== 'timer')]
      : life.held;
    life.held = [];
    for (const pending of held) if (!pending.cancelled) this.after(0, life, pending.kind, pending.work);
  }

  #run(life: Life, kind: string, work: () => void): void {
    this.current = life;
    this.trace.note(this.now, kind, life.owner, life.number);
    try {
      work();
      drainMicrotasks();
    } catch (cause) {
      this.fail('no-crash', `member ${life.owner} threw in ${kind}: ${String(cause)}`, cause);
    }
    this.current = this.#root;
    if (this.#violation !== undefined) throw this.#violation;
  }

  attach(): () => void {
    const original = globalThis.setImmediate;
    const replaced = (callback: () => void): Timer => this.after(0, this.current, 'turn', callback);
    globalThis.setImmediate = replaced as unknown as typeof setImmediate;
    return () => {
      globalThis.setImmediate = original;
    };
  }

  // The event queue is a binary heap, ordered by time and sequence number.

  #push(pending: Pending): void {
    const queue = this.#queue;
    let at = queue.push(pending) - 1;
    while (at > 0) {
      const up = (at - 1) >> 1;
      const parent = queue[up] as Pending;
      if (!before(pending, parent)) break;
      queue[at] = parent;
      at = up;
    }
    queue[at] = pending;
  }
  #pop(): Pending | undefined {
    const queue = this.#queue;
    const first = queue[0];
    const last = queue.pop();
    if (first === undefined || last === undefined || queue.length === 0) return first;
    let at = 0;
    for (;;) {
      let down = 2 * at + 1;
      if (down >= queue.length) break;
      if (down + 1 < queue.length && before(queue[down + 1] as Pending, queue[down] as Pending)) down++;
      if (!before(queue[down] as Pending, last)) break;
      queue[at] = queue[down] as Pending;
      at = down;
    }
    queue[at] = last;
    return first;
  }
}

function before(a: Pending, b: Pending): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/**
 * The clocks of a member. Wall time can jump; monotonic time runs slightly fast or slow and restarts with each process.
 */
export class MemberClock implements Clock {
  readonly #world: World;
  readonly #life: Life;
  readonly #bornAt: number;
  /** Milliseconds of this clock per millisecond of virtual time. */
  readonly rate: number;
  wallOffsetMs: number;
  constructor(world: World, life: Life, rate: number, wallOffsetMs: number) {
    this.#world = world;
    this.#life = life;
    this.#bornAt = world.now;
    this.rate = rate;
    this.wallOffsetMs = wallOffsetMs;
  }
  nowMs(): number {
    return 1_750_000_000_000 + this.#now + this.wallOffsetMs;
  }
  monotonicMs(): number {
    return 1000 + (this.#now - this.#bornAt) * this.rate;
  }
  get #now(): number {
    return Math.max(this.#world.now, this.#life.busyUntil);
  }
  after(delayMs: number, callback: () => void): Timer {
    return this.#world.after(delayMs / this.rate, this.#life, 'timer', callback);
  }
}
