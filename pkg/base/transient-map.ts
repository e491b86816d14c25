/** The least number of insertions between two renewals. */
const renewAfterMin = 32;

interface Entry<V> {
  value: V | undefined;
}

/**
 * A map for entries that are deleted soon, such as pending requests. With a plain Map they outlive their deletion:
 *
 *   table (in the old generation) -> next table -> next table -> the present one
 *
 * V8 replaces the table of a Map when it is full of deleted entries, and the replaced one keeps its entries and a
 * reference to its successor. Once one of them has reached the old generation, all entries after it survive until the
 * next full collection, and every collection of the young generation has to copy them. A new Map has no such reference;
 * what was in the old one at that moment lets go of its value when it is deleted.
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
  /** Returns the entries of this moment, in the order of insertion. */
  entries(): [K, V][] {
    return [...this.#map].map(([key, { value }]) => [key, value as V]);
  }
  /** Returns the values of this moment, in the order of insertion. */
  values(): V[] {
    return [...this.#map.values()].map(({ value }) => value as V);
  }
}
