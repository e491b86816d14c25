/** The most recent items that fit a limit of items and a limit of bytes. Adding one takes constant time. */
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

  /** An item that exceeds the limit of bytes by itself is dropped. */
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

  /** The oldest first. */
  items(): readonly T[] {
    return Array.from({ length: this.#count }, (_, i) => this.#items[(this.#oldest + i) % this.#size] as T);
  }
}
