import { must } from '../assert.ts';

/** Longer runs are split, which bounds the cost of an insertion regardless of the total size. */
const runMax = 512;

/**
 * A sorted collection, stored as consecutive sorted runs:
 *
 *   [ [a, b, c] [d, f] [k, m, z] ]   insert e: binary search for the run [d, f], then within it; split a long run
 *
 * Insertion and removal take two binary searches. A range takes time linear in its length. 100k items make about 400
 * runs.
 */
export class SortedRuns<T> {
  readonly #order: (item: T, key: string) => number;
  /** No run is empty. */
  #runs: T[][] = [];
  /** `order` compares an item with a key, as for `sort`. */
  constructor(order: (item: T, key: string) => number) {
    this.#order = order;
  }

  get runCount(): number {
    return this.#runs.length;
  }
  /** Visits the items of one run, for work that is done in small steps. */
  forEachIn(run: number, visit: (item: T) => void): void {
    this.#runs[run]?.forEach(visit);
  }
  /** Replaces the contents with items that are already sorted. */
  load(sorted: readonly T[]): void {
    this.#runs = [];
    for (let at = 0; at < sorted.length; at += runMax / 2) this.#runs.push(sorted.slice(at, at + runMax / 2));
  }
  /** Inserts an item. Its key must not be present. */
  insert(item: T, key: string): void {
    const at = this.#runOf(key);
    const run = this.#runs[at];
    if (run === undefined) {
      this.#runs.push([item]);
      return;
    }
    run.splice(this.#lowerBound(run, key), 0, item);
    if (run.length > runMax) this.#runs.splice(at + 1, 0, run.splice(run.length >> 1));
  }
  /** Removes the item with this key, which must be present. */
  remove(key: string): void {
    const at = this.#runOf(key);
    const run = must(this.#runs[at], 'the run of a known key');
    run.splice(this.#lowerBound(run, key), 1);
    if (run.length === 0) this.#runs.splice(at, 1);
  }
  /**
   * Yields the items with keys in [first, end), or from `first` onward if `end` is undefined. The collection must not
   * change during iteration.
   */
  *between(first: string, end: string | undefined): Generator<T, void, undefined> {
    for (let at = this.#runOf(first); at < this.#runs.length; at++) {
      const run = must(this.#runs[at], 'a run in range');
      for (let i = this.#lowerBound(run, first); i < run.length; i++) {
        const item = run[i] as T;
        if (end !== undefined && this.#order(item, end) >= 0) return;
        yield item;
      }
    }
  }
  /** Like `between`, but copies whole runs into an array. */
  slice(first: string, end: string | undefined): T[] {
    const last = end === undefined ? this.#runs.length - 1 : this.#runOf(end);
    const parts = this.#runs
      .slice(this.#runOf(first), last + 1)
      .map((run, i, runs) =>
        run.slice(
          i === 0 ? this.#lowerBound(run, first) : 0,
          end !== undefined && i === runs.length - 1 ? this.#lowerBound(run, end) : run.length,
        ),
      );
    // flatMap would copy one item at a time.
    return ([] as T[]).concat(...parts);
  }

  /** Returns the last run that begins at or before `key`, or the first one. */
  #runOf(key: string): number {
    let low = 0;
    let high = this.#runs.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#order(must(this.#runs[middle], 'a run')[0] as T, key) <= 0) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }
  /** Returns the position of the first item that is not before `key`. */
  #lowerBound(run: readonly T[], key: string): number {
    let low = 0;
    let high = run.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#order(run[middle] as T, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
