/** The capacity, which exceeds the number of concurrent streams on one connection. */
const keptMax = 1000;

/** A bounded set of the most recently added numbers. */
export class RecentNumbers {
  readonly #numbers = new Set<number>();
  add(number: number): void {
    this.#numbers.add(number);
    if (this.#numbers.size <= keptMax) return;
    const [oldest] = this.#numbers;
    this.#numbers.delete(oldest as number);
  }
  delete(number: number): void {
    this.#numbers.delete(number);
  }
  has(number: number): boolean {
    return this.#numbers.has(number);
  }
}
