/** The minimum number of insertions before the underlying Map is replaced. */
const renewAfterMin = 32;

interface Entry<V> {
  value: V | undefined;
}

/**
 * A map for short-lived entries, such as pending requests. In a plain Map, such entries stay in memory after deletion:
 *
 *   table (in the old generation) -> next table -> next table -> current table
 *
 * V8 replaces the table of a Map when it is full of deleted entries, and the old table keeps its entries and a
 * reference to its successor. Once a table is promoted to the old generation, all later entries survive until the next
 * full collection, and every young-generation collection has to copy them. Replacing the Map breaks this chain. Entries
 * that were carried over release their value when they are deleted.
 */
export class TransientMap<K, V> {
  #map = new Map<K, Entry<V>>();
  #inserted = 0;
  get size(): number {
    return this.#map.size;
  }
  get(key: K): V | undefined {
    return this.#map.get(key)?.value;
  }
  has(key: K): boolean {
    return this.#map.has(key);
  }
  set(key: K, value: V): void {
    if (++this.#inserted > Math.max(renewAfterMin, this.#map.size)) {
      this.#map = new Map(this.#map);
      this.#inserted = 0;
    }
    this.#map.set(key, { value });
  }
  delete(key: K): boolean {
    const entry = this.#map.get(key);
    if (entry === undefined) return false;
    entry.value = undefined;
    return this.#map.delete(key);
  }
  /** Returns a snapshot of the entries, in insertion order. */
  entries(): [K, V][] {
    return [...this.#map].map(([key, { value }]) => [key, value as V]);
  }
  /** Returns a snapshot of the values, in insertion order. */
  values(): V[] {
    return [...this.#map.values()].map(({ value }) => value as V);
  }
}
