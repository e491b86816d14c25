/** A group of watchers that receive the same events. */
export class Audience {
  readonly #size: number;
  #missing = 0;
  #complete = (): void => undefined;
  constructor(size: number) {
    this.#size = size;
  }
  /** Called for each event that any watcher receives. */
  readonly heard = (): void => {
    if (--this.#missing === 0) this.#complete();
  };
  /** Resolves when every watcher has received one more event. */
  told(): Promise<void> {
    this.#missing = this.#size;
    return new Promise((resolve) => (this.#complete = resolve));
  }
}
