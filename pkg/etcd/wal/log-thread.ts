import { Worker } from 'node:worker_threads';

/** Size of the shared buffer; longer writes are split. */
const stageBytes = 512 * 1024;
/** The shared control words: state, file descriptor, length, sync, position (low, high). */
const controlWords = 6;
const states = { idle: 0, write: 1, end: 2 } as const;

/**
 * The code of the WAL thread. It is a JavaScript string because a worker needs its own script and everything ships in
 * one bundle; a string works both there and in tests. Threads share file descriptors, so the main thread opens the
 * files. The thread waits on shared memory, which wakes it faster than a message to its event loop.
 */
const command = `
const { parentPort, workerData } = require('node:worker_threads');
const fs = require('node:fs');
const control = new Int32Array(workerData.control);
const stage = Buffer.from(workerData.stage);
for (;;) {
  Atomics.wait(control, 0, ${states.idle});
  if (Atomics.load(control, 0) === ${states.end}) break;
  const beganMs = performance.now();
  let answer;
  try {
    const position = (control[4] >>> 0) + control[5] * 2 ** 32;
    for (let done = 0; done < control[2];) done += fs.writeSync(control[1], stage, done, control[2] - done, position + done);
    if (control[3] === 1) fs.fdatasyncSync(control[1]);
    answer = performance.now() - beganMs;
  } catch (err) {
    answer = { error: String(err && err.message), code: err && err.code };
  }
  Atomics.compareExchange(control, 0, ${states.write}, ${states.idle});
  parentPort.postMessage(answer);
}
`;

interface WriteResult {
  readonly error: string;
  readonly code?: string;
}

interface Write {
  readonly fd: number;
  readonly bytes: Buffer;
  readonly position: number;
  readonly sync: boolean;
  readonly resolve: (tookMs: number) => void;
  readonly reject: (err: Error) => void;
  /** Bytes passed to the thread so far. */
  done: number;
  /** The time that the thread has spent writing them. */
  tookMs: number;
}

/**
 * Writes and syncs in a separate thread, because a sync can wait for hundreds of milliseconds in the thread pool that
 * fs, dns and zlib share.
 */
export class LogThread {
  #worker: Worker | undefined;
  readonly #control = new Int32Array(new SharedArrayBuffer(controlWords * 4));
  #stage: Buffer | undefined;
  /** Pending writes; the first is in progress. */
  readonly #writes: Write[] = [];
  #failure: Error | undefined;

  /**
   * Writes in call order. Resolves with the disk time in milliseconds, excluding thread wakeup. Rejects with the system
   * error and its code. `bytes` must not change until then.
   */
  write(fd: number, bytes: Buffer, position: number, sync: boolean): Promise<number> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#worker ??= this.#start();
    return new Promise((resolve, reject) => {
      this.#writes.push({ fd, bytes, position, sync, resolve, reject, done: 0, tookMs: 0 });
      if (this.#writes.length === 1) this.#next();
    });
  }
  /** True when no write is pending. */
  get isIdle(): boolean {
    return this.#writes.length === 0 && this.#failure === undefined;
  }
  async close(): Promise<void> {
    this.#failure ??= new Error("the log's thread is closed");
    const worker = this.#worker;
    if (worker === undefined) return;
    this.#notify(states.end);
    await worker.terminate();
  }
  #start(): Worker {
    const stage = new SharedArrayBuffer(stageBytes);
    this.#stage = Buffer.from(stage);
    const worker = new Worker(command, {
      eval: true,
      name: 'wal',
      workerData: { control: this.#control.buffer, stage },
      resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 4 },
    });
    worker.on('message', (response: WriteResult | number) => this.#onResult(response));
    worker.on('error', (cause) => this.#fail(new Error("the log's thread failed", { cause })));
    worker.on('exit', () => this.#fail(new Error("the log's thread ended")));
    return worker;
  }
  /** Passes the next part of the first write to the thread. */
  #next(): void {
    const write = this.#writes[0];
    if (write === undefined || this.#stage === undefined) return;
    const length = write.bytes.copy(this.#stage, 0, write.done);
    const position = write.position + write.done;
    write.done += length;
    const control = this.#control;
    control[1] = write.fd;
    control[2] = length;
    control[3] = write.sync && write.done === write.bytes.length ? 1 : 0;
    control[4] = (position % 2 ** 32) | 0;
    control[5] = Math.floor(position / 2 ** 32);
    this.#notify(states.write);
  }
  #notify(state: number): void {
    Atomics.store(this.#control, 0, state);
    Atomics.notify(this.#control, 0);
  }
  #onResult(response: WriteResult | number): void {
    const write = this.#writes[0];
    if (write === undefined) return;
    if (typeof response === 'number') write.tookMs += response;
    if (typeof response === 'number' && write.done < write.bytes.length) {
      this.#next();
      return;
    }
    this.#writes.shift();
    if (typeof response === 'number') write.resolve(write.tookMs);
    else
      write.reject(
        Object.assign(new Error(response.error), response.code === undefined ? {} : { code: response.code }),
      );
    if (this.#failure === undefined) this.#next();
  }
  #fail(err: Error): void {
    this.#failure ??= err;
    for (const write of this.#writes.splice(0)) write.reject(err);
  }
}
