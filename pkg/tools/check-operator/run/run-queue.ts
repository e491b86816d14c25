/** Limits the number of concurrent runs. The limit may change between runs. */
export class RunQueue {
  limit: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];
  readonly #unfinished = new Set<Promise<unknown>>();
  constructor(limit: number) {
    this.limit = limit;
  }

  add<T>(task: () => Promise<T>): Promise<T> {
    const result = new Promise<void>((resolve) => this.#waiting.push(resolve)).then(task).finally(() => {
      this.#running--;
      this.#unfinished.delete(result);
      this.#startNext();
    });
    this.#unfinished.add(result);
    this.#startNext();
    return result;
  }

  /** Resolves when no task is left. */
  async drain(): Promise<void> {
    while (this.#unfinished.size > 0) await Promise.allSettled(this.#unfinished);
  }

  #startNext(): void {
    for (; this.#running < this.limit && this.#waiting.length > 0; this.#running++) this.#waiting.shift()?.();
  }
}
