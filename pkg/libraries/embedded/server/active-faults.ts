/** Faults that last until a later request ends them. */
export class ActiveFaults {
  readonly #enders = new Map<string, () => void>();

  /** Replaces any fault with the same key. `start` returns the function that ends the new fault. */
  start(key: string, start: () => () => void): void {
    this.end(key);
    this.#enders.set(key, start());
  }

  /** Returns false if no fault has this key. */
  end(key: string): boolean {
    this.#enders.get(key)?.();
    return this.#enders.delete(key);
  }

  endAll(): void {
    for (const key of this.#enders.keys()) this.end(key);
  }
}
