import { assert } from '../assert.ts';

/**
 * A bounded queue between one producer and one consumer. `push` returns false and discards the item when the queue is
 * full: the producer chooses whether to wait, drop or disconnect. After `close` the consumer still gets what was
 * queued.
 */
export class Channel<T> implements AsyncIterable<T> {
  readonly #capacity: number;
  #items: T[] = [];
  /** The batch that the consumer is reading, and its position in the batch. */
  #batch: readonly T[] = [];
  #taken = 0;
  #closed = false;
  #error: Error | undefined;
  #wake: (() => void) | undefined;
  readonly #schedule: (wake: () => void) => void;
  /** `schedule` decides when a waiting consumer is woken for new items. The default is immediately. */
  constructor(capacity: number, schedule: (wake: () => void) => void = (wake) => wake()) {
    assert(capacity > 0, 'a channel needs a positive capacity');
    this.#capacity = capacity;
    this.#schedule = schedule;
  }
  push(item: T): boolean {
    if (this.#closed || this.#items.length >= this.#capacity) return false;
    this.#items.push(item);
    const wake = this.#wake;
    this.#wake = undefined;
    if (wake !== undefined) this.#schedule(wake);
    return true;
  }
  close(error?: Error): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#error = error;
    this.#wake?.();
  }
  get closed(): boolean {
    return this.#closed;
  }
  get length(): number {
    return this.#items.length;
  }
  /** Not a generator, which would allocate two more promises per item. */
  [Symbol.asyncIterator](): AsyncIterator<T, undefined> {
    return {
      next: () => this.#next(),
      return: () => {
        this.close();
        return Promise.resolve({ done: true, value: undefined });
      },
    };
  }

  #next(): Promise<IteratorResult<T, undefined>> {
    if (this.#taken === this.#batch.length) {
      this.#batch = this.#items;
      this.#items = [];
      this.#taken = 0;
    }
    if (this.#taken < this.#batch.length)
      return Promise.resolve({ done: false, value: this.#batch[this.#taken++] as T });
    if (!this.#closed)
      return new Promise((resolve) => {
        this.#wake = () => resolve(this.#next());
      });
    const error = this.#error;
    this.#error = undefined;
    return error === undefined ? Promise.resolve({ done: true, value: undefined }) : Promise.reject(error);
  }
}
