import { inputBytesMax } from './mutate.ts';

const headerBytes = 8;

/** The input that a worker is running, in shared memory: the main thread reads it when the worker hangs or crashes. */
export class CurrentInput {
  readonly shared: SharedArrayBuffer;
  /** The number of inputs so far, and the length of the last one. */
  readonly #header: Int32Array;
  readonly #bytes: Uint8Array;
  constructor(shared = new SharedArrayBuffer(headerBytes + inputBytesMax)) {
    this.shared = shared;
    this.#header = new Int32Array(shared, 0, 2);
    this.#bytes = new Uint8Array(shared, headerBytes);
  }

  get count(): number {
    return Atomics.load(this.#header, 0);
  }

  get(): Uint8Array {
    return this.#bytes.slice(0, Atomics.load(this.#header, 1));
  }

  set(input: Uint8Array): void {
    this.#bytes.set(input);
    Atomics.store(this.#header, 1, input.length);
    Atomics.add(this.#header, 0, 1);
  }
}
