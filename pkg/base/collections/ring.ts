/** A ring buffer bounded by item count and by bytes. Adding an item takes constant time. */
export class Ring<T> {
  readonly #items: (T | undefined)[] = [];
  readonly #bytes: number[] = [];
  readonly #size: number;
  readonly #bytesMax: number;
  #oldest = 0;
  #count = 0;
  #total = 0;
  constructor(size: number, bytesMax = Infinity) {
    this.#size = size;
    this.#bytesMax = bytesMax;
  }

  /** Drops an item that exceeds the byte limit on its own. */
  push(item: T, bytes = 0): void {
    if (bytes > this.#bytesMax) return;
    while (this.#count === this.#size || this.#total + bytes > this.#bytesMax) {
      this.#total -= this.#bytes[this.#oldest] ?? 0;
      this.#items[this.#oldest] = undefined;
      this.#oldest = (this.#oldest + 1) % this.#size;
      this.#count--;
    }
    const slot = (this.#oldest + this.#count++) % this.#size;
    this.#items[slot] = item;
    this.#bytes[slot] = bytes;
    this.#total += bytes;
  }

  /** Returns the items, oldest first. */
  items(): readonly T[] {
    return Array.from({ length: this.#count }, (_, i) => this.#items[(this.#oldest + i) % this.#size] as T);
  }
}
