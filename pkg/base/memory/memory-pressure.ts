import type { Clock } from '../clock.ts';
import type { Logger } from '../log.ts';

/** high: the process must stop growing. critical: it must also avoid large temporary allocations. */
export type PressureLevel = 'none' | 'high' | 'critical';

export interface MemoryGauge {
  /** Returns the fraction of the memory limit that is in use, garbage included. */
  usage(): number;
  /** Frees all garbage. */
  collect(): void;
}

/**
 * Fractions of the limit. V8 gives up when collections stay ineffective above 80%. The gap between `high` and `collect`
 * is the least that is allocated between two collections while there is no pressure.
 */
const thresholds = { recovered: 0.6, high: 0.65, collect: 0.75, critical: 0.8 };
const readIntervalMs = 5;
/** Under pressure, collections are at least this far apart, and take at most a tenth of the time. */
const collectIntervalMs = 1000;
const pauseFactor = 10;

/**
 * Reports whether a process is close to its memory limit. Only the usage after a full collection raises the level, so
 * garbage never counts. It has no timer: callers ask before they allocate.
 */
export class MemoryPressure {
  readonly #gauge: MemoryGauge;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #logger: Logger;
  readonly #caches = new Set<() => void>();
  #level: PressureLevel = 'none';
  #nextReadMs = -Infinity;
  #nextCollectMs = -Infinity;
  constructor(gauge: MemoryGauge, clock: Pick<Clock, 'monotonicMs'>, logger: Logger) {
    this.#gauge = gauge;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Registers a function that empties a cache. It is called before each collection under pressure. */
  addCache(empty: () => void): void {
    this.#caches.add(empty);
  }

  /** Can pause for a full garbage collection. */
  level(): PressureLevel {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#nextReadMs) return this.#level;
    this.#nextReadMs = nowMs + readIntervalMs;
    const usage = this.#gauge.usage();
    if (usage < thresholds.recovered) this.#change('none', usage);
    else if (this.#level === 'none' ? usage >= thresholds.collect : nowMs >= this.#nextCollectMs) this.#measure(nowMs);
    return this.#level;
  }

  #measure(startMs: number): void {
    if (this.#level !== 'none') for (const empty of this.#caches) empty();
    this.#gauge.collect();
    const endMs = this.#clock.monotonicMs();
    this.#nextCollectMs = endMs + Math.max(collectIntervalMs, (endMs - startMs) * pauseFactor);
    const usage = this.#gauge.usage();
    const high = this.#level === 'none' ? thresholds.high : thresholds.recovered;
    this.#change(usage >= thresholds.critical ? 'critical' : usage >= high ? 'high' : 'none', usage);
  }

  #change(level: PressureLevel, usage: number): void {
    if (level === this.#level) return;
    this.#level = level;
    const fields = { pressure: level, usedPercent: Math.round(usage * 100) };
    if (level === 'none') this.#logger.info(fields, 'memory pressure has ended');
    else this.#logger.warn(fields, 'memory is nearly exhausted; delete objects, or raise the memory limit');
  }
}
