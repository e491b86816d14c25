import { assert } from '../../base/assert.ts';

/**
 * The unacknowledged appends to one member, oldest first, in a ring buffer that grows up to the capacity. The window is
 * full by number or by bytes; the append that exceeds the bytes is still sent, so that a large entry cannot get stuck.
 *
 *   capacity 4: add 5, 9, 12 -> [5 9 12 .]   freeTo(9) -> [. . 12 .]
 */
export class Inflights {
  readonly #capacity: number;
  readonly #bytesMax: number;
  #lastIndexes: number[] = [];
  #sizes: number[] = [];
  #start = 0;
  #count = 0;
  #bytes = 0;
  constructor(capacity: number, bytesMax: number) {
    this.#capacity = capacity;
    this.#bytesMax = bytesMax;
  }
  get full(): boolean {
    return this.#count >= this.#capacity || (this.#count > 0 && this.#bytes >= this.#bytesMax);
  }
  get count(): number {
    return this.#count;
  }
  get bytes(): number {
    return this.#bytes;
  }
  add(lastIndex: number, bytes: number): void {
    assert(!this.full, 'the window is full');
    if (this.#count === this.#lastIndexes.length) this.#grow();
    const at = (this.#start + this.#count) % this.#lastIndexes.length;
    this.#lastIndexes[at] = lastIndex;
    this.#sizes[at] = bytes;
    this.#count++;
    this.#bytes += bytes;
  }
  /** Frees every append that ends at or before `index`. */
  freeTo(index: number): void {
    while (this.#count > 0 && (this.#lastIndexes[this.#start] as number) <= index) {
      this.#bytes -= this.#sizes[this.#start] as number;
      this.#start = (this.#start + 1) % this.#lastIndexes.length;
      this.#count--;
    }
  }
  reset(): void {
    this.#start = 0;
    this.#count = 0;
    this.#bytes = 0;
  }
  #grow(): void {
    const length = Math.min(this.#capacity, Math.max(4, 2 * this.#lastIndexes.length));
    const straight = (ring: readonly number[]): number[] =>
      Array.from({ length }, (_, i) => (i < this.#count ? (ring[(this.#start + i) % ring.length] as number) : 0));
    this.#lastIndexes = straight(this.#lastIndexes);
    this.#sizes = straight(this.#sizes);
    this.#start = 0;
  }
}
