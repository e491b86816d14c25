/** Watchers that are all told the same. */
export class Audience {
  readonly #size: number;
  #missing = 0;
  #complete = (): void => undefined;
  constructor(size: number) {
    this.#size = size;
  }
  /** Called for each event that one of them gets. */
  readonly heard = (): void => {
    if (--this.#missing === 0) this.#complete();
  };
  /** Resolves when each of them has got one event from now on. */
  told(): Promise<void> {
    this.#missing = this.#size;
    return new Promise((resolve) => (this.#complete = resolve));
  }
}
