import { copyString } from '../memory/copy-string.ts';

/** The default limit on the total size of the keys in one cache. */
export const cacheBytesMax = 2 * 1024 * 1024;
/** An entry larger than this share of the limit is not cached: it would evict many others. */
const entryShareMax = 1 / 8;

/**
 * A least-recently-used cache of at most `max` entries and `bytesMax` bytes. The size of an entry is the length of its
 * key plus the value size passed to `set`. Below half of both limits no eviction is near, so lookups skip the recency
 * update.
 */
export class BoundedCache<K, V> {
  readonly #max: number;
  readonly #bytesMax: number;
  readonly #entries = new Map<K, { readonly key: K; readonly value: V; readonly bytes: number }>();
  #bytes = 0;
  constructor(max: number, bytesMax = cacheBytesMax) {
    this.#max = max;
    this.#bytesMax = bytesMax;
  }
  get(key: K): V | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    if (this.#entries.size > this.#max / 2 || this.#bytes > this.#bytesMax / 2) {
      this.#entries.delete(key);
      this.#entries.set(entry.key, entry);
    }
    return entry.value;
  }
  set(given: K, value: V, valueBytes = 0): void {
    this.delete(given);
    const bytes = valueBytes + (typeof given === 'string' ? given.length : 0);
    if (bytes > this.#bytesMax * entryShareMax) return;
    const key = typeof given === 'string' ? (copyString(given) as K) : given;
    this.#entries.set(key, { key, value, bytes });
    this.#bytes += bytes;
    if (this.#isWithinLimits()) return;
    for (const oldest of this.#entries.keys()) {
      this.delete(oldest);
      if (this.#isWithinLimits()) return;
    }
  }
  /** As in a Map, but a value that is undefined counts as missing. */
  getOrInsertComputed(key: K, compute: () => V): V {
    const cached = this.get(key);
    if (cached !== undefined) return cached;
    const value = compute();
    this.set(key, value);
    return value;
  }
  delete(key: K): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
  get size(): number {
    return this.#entries.size;
  }
  #isWithinLimits(): boolean {
    return this.#entries.size <= this.#max && this.#bytes <= this.#bytesMax;
  }
}
