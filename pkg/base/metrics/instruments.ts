import type { Clock } from '../clock.ts';
import { copyString } from '../memory/copy-string.ts';
import type { NativeBuckets } from './native-buckets.ts';

/**
 * A Prometheus metric, rendered by a `Registry`. Names and labels match upstream, because dashboards and alerts depend
 * on them.
 */
export interface Instrument {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  /** Rows of the text format; `suffix` follows the name. */
  rows(): readonly InstrumentRow[] | Promise<readonly InstrumentRow[]>;
  /** The series of a histogram, for the protobuf format. */
  histograms?(): readonly HistogramReading[];
}

export interface HistogramReading {
  readonly labels: Readonly<Record<string, string>>;
  /** The cumulative counts of the finite bounds. */
  readonly buckets: readonly { readonly bound: number; readonly count: number }[];
  readonly count: number;
  readonly sum: number;
  readonly native: NativeBuckets | undefined;
}

export interface InstrumentRow {
  readonly suffix: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export type Reading = Omit<InstrumentRow, 'suffix'>;

/** Creates a metric that is computed at scrape time. A plain number is a single series without labels. */
export function reading(
  type: 'counter' | 'gauge',
  name: string,
  help: string,
  read: () => number | readonly Reading[] | Promise<number | readonly Reading[]>,
): Instrument {
  return {
    name,
    help,
    type,
    rows: async () => {
      const found = await read();
      const readings = typeof found === 'number' ? [{ labels: {}, value: found }] : found;
      return readings.map(({ labels, value }) => ({ suffix: '', labels, value }));
    },
  };
}

/** Counts the occurrences of each value. */
export function tally(words: readonly string[], labels: (word: string) => Reading['labels']): readonly Reading[] {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts].map(([word, value]) => ({ labels: labels(word), value }));
}

const all: Instrument[] = [];

/** Adds a metric to /metrics in every process that loads its module. */
export function published<T extends Instrument>(instrument: T): T {
  all.push(instrument);
  return instrument;
}

/** Returns the published metrics of all loaded modules. */
export function instruments(): readonly Instrument[] {
  return all;
}

/** The maximum number of series per metric. Further series are merged into one whose labels are all `other`. */
export const seriesMax = 10_000;
const labelLengthMax = 512;

interface Labeled<T> {
  readonly labels: Readonly<Record<string, string>>;
  readonly cell: T;
}

/** Series, keyed by label values. */
class Cells<T> {
  readonly #names: readonly string[];
  readonly #make: () => T;
  readonly #cells = new Map<string, Labeled<T>>();
  constructor(names: readonly string[], make: () => T) {
    this.#names = names;
    this.#make = make;
    // Export a metric without labels from the start, so that its first increment is visible.
    if (names.length === 0) this.of([]);
  }

  of(values: readonly string[]): T {
    const key = values.join('\0');
    let found = this.#cells.get(key);
    if (found === undefined) {
      const isExcess = this.#cells.size >= seriesMax || values.some((value) => value.length > labelLengthMax);
      if (isExcess && values.some((value) => value !== 'other')) return this.of(values.map(() => 'other'));
      const labels = Object.fromEntries(this.#names.map((name, index) => [name, copyString(values[index] ?? '')]));
      found = { labels, cell: this.#make() };
      this.#cells.set(copyString(key), found);
    }
    return found.cell;
  }

  clear(): void {
    this.#cells.clear();
  }

  all(): readonly Labeled<T>[] {
    return [...this.#cells.values()];
  }

  rows(of: (cell: T, labels: Readonly<Record<string, string>>) => readonly InstrumentRow[]): readonly InstrumentRow[] {
    return this.all().flatMap(({ cell, labels }) => of(cell, labels));
  }
}

/** One series of a Counter. Callers can keep it to avoid the label lookup. */
export interface CounterSeries {
  value: number;
}

/** Label values are given in the order of the names. */
export class Counter implements Instrument {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly #cells: Cells<CounterSeries>;
  constructor(name: string, help: string, labels: readonly string[] = [], type: 'counter' | 'gauge' = 'counter') {
    this.name = name;
    this.help = help;
    this.type = type;
    this.#cells = new Cells(labels, () => ({ value: 0 }));
  }

  add(labels: readonly string[] = [], by = 1): void {
    this.#cells.of(labels).value += by;
  }
  set(labels: readonly string[], value: number): void {
    this.#cells.of(labels).value = value;
  }
  /** Returns the series for these labels, creating it if needed. */
  cell(labels: readonly string[] = []): CounterSeries {
    return this.#cells.of(labels);
  }
  /** Removes all series. */
  clear(): void {
    this.#cells.clear();
  }
  rows(): readonly InstrumentRow[] {
    return this.#cells.rows(({ value }, labels) => [{ suffix: '', labels, value }]);
  }
}

/** The default upstream buckets for request durations, in seconds. */
const requestSeconds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;

/** `count` bounds, each `factor` times the one before. */
export function exponentialBounds(start: number, factor: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => Number((start * factor ** index).toPrecision(12)));
}

/** One series of a Histogram. Callers can keep it to avoid the label lookup. */
export class HistogramSeries {
  /** The last bound is infinite. */
  readonly #bounds: readonly number[];
  /** Observations per bucket, not cumulative. */
  readonly counts: number[];
  sum = 0;
  native: NativeBuckets | undefined;
  constructor(bounds: readonly number[], native?: NativeBuckets) {
    this.native = native;
    this.#bounds = bounds;
    this.counts = bounds.map(() => 0);
  }
  observe(value: number): void {
    let bucket = 0;
    while (value > (this.#bounds[bucket] as number)) bucket++;
    (this.counts[bucket] as number)++;
    this.sum += value;
    this.native?.observe(value);
  }
  get count(): number {
    return this.counts.reduce((sum, count) => sum + count, 0);
  }
}

export class Histogram implements Instrument {
  readonly name: string;
  readonly help: string;
  readonly type = 'histogram';
  readonly #bounds: readonly number[];
  readonly #cells: Cells<HistogramSeries>;
  #makeNative: (() => NativeBuckets) | undefined;
  constructor(name: string, help: string, labels: readonly string[] = [], bounds: readonly number[] = requestSeconds) {
    this.name = name;
    this.help = help;
    this.#bounds = [...bounds, Infinity];
    this.#cells = new Cells(labels, () => new HistogramSeries(this.#bounds, this.#makeNative?.()));
  }

  /** Makes this a native histogram too. Has no effect after the first observation, which its buckets would lack. */
  addNativeBuckets(make: () => NativeBuckets): void {
    if (this.#cells.all().some(({ cell }) => cell.count > 0)) return;
    this.#makeNative = make;
    for (const { cell } of this.#cells.all()) cell.native = make();
  }
  histograms(): readonly HistogramReading[] {
    return this.#cells.all().map(({ labels, cell: { counts, count, sum, native } }) => {
      let below = 0;
      const buckets = this.#bounds
        .slice(0, -1)
        .map((bound, index) => ({ bound, count: (below += counts[index] ?? 0) }));
      return { labels, buckets, count, sum, native };
    });
  }

  observeMs(ms: number, labels: readonly string[] = []): void {
    this.observe(ms / 1000, labels);
  }
  observe(value: number, labels: readonly string[] = []): void {
    this.#cells.of(labels).observe(value);
  }
  /** Returns the series for these labels, creating it if needed. */
  cell(labels: readonly string[] = []): HistogramSeries {
    return this.#cells.of(labels);
  }

  /** Times `work`, whether it succeeds or fails. `labels` receives the outcome. */
  async time<T>(
    clock: Pick<Clock, 'monotonicMs'>,
    labels: (succeeded: boolean) => readonly string[],
    work: () => Promise<T>,
  ): Promise<T> {
    const startMs = clock.monotonicMs();
    let succeeded = false;
    try {
      const result = await work();
      succeeded = true;
      return result;
    } finally {
      this.observeMs(clock.monotonicMs() - startMs, labels(succeeded));
    }
  }

  rows(): readonly InstrumentRow[] {
    return this.#cells.rows(({ counts, sum }, labels) => {
      let below = 0;
      return [
        ...this.#bounds.map((bound, index) => {
          below += counts[index] ?? 0;
          const le = bound === Infinity ? '+Inf' : String(bound);
          return { suffix: '_bucket', labels: { ...labels, le }, value: below };
        }),
        { suffix: '_sum', labels, value: sum },
        { suffix: '_count', labels, value: below },
      ];
    });
  }
}

/** A gauge of the seconds until a deadline. It has no series until the deadline is set. */
export class TimeLeft implements Instrument {
  readonly name: string;
  readonly help: string;
  readonly type = 'gauge';
  #end: { readonly ms: number; readonly clock: Clock } | undefined;
  constructor(name: string, help: string) {
    this.name = name;
    this.help = help;
  }
  until(ms: number, clock: Clock): void {
    this.#end = { ms, clock };
  }
  rows(): readonly InstrumentRow[] {
    if (this.#end === undefined) return [];
    const { ms, clock } = this.#end;
    return [{ suffix: '', labels: {}, value: (ms - clock.nowMs()) / 1000 }];
  }
}
