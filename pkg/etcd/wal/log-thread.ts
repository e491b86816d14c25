import { Worker } from 'node:worker_threads';
import { serveWrites, type WriteRequest, type WriteResponse } from './log-worker.ts';

interface PendingWrite {
  readonly id: number;
  readonly resolve: (tookMs: number) => void;
  readonly reject: (err: Error) => void;
}

/**
 * Writes and syncs in a separate thread, because a sync can wait for hundreds of milliseconds in the thread pool that
 * fs, dns and zlib share.
 */
export class LogThread {
  #worker: Worker | undefined;
  /** The oldest write is first. */
  readonly #pending: PendingWrite[] = [];
  #lastId = 0;
  #failure: Error | undefined;

  /**
   * Writes in call order. Resolves with the disk time in milliseconds, excluding thread wakeup. Rejects with the system
   * error and its code.
   */
  write(fd: number, bytes: Buffer, position: number, sync: boolean): Promise<number> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#worker ??= this.#start();
    const request: WriteRequest = { id: ++this.#lastId, fd, bytes, position, sync };
    this.#worker.postMessage(request);
    return new Promise((resolve, reject) => {
      this.#pending.push({ id: request.id, resolve, reject });
    });
  }
  /** True when no write is pending. */
  get isIdle(): boolean {
    return this.#pending.length === 0 && this.#failure === undefined;
  }
  /** Ends the thread if it is idle, because it holds about 10 MB. The next write starts another one. */
  release(): void {
    if (!this.isIdle) return;
    void this.#worker?.removeAllListeners('exit').terminate();
    this.#worker = undefined;
  }
  async close(): Promise<void> {
    this.#failure ??= new Error("the log's thread is closed");
    await this.#worker?.terminate();
  }

  #start(): Worker {
    const script = `(${serveWrites.toString()})(require('node:worker_threads').parentPort, require('node:fs'));`;
    const worker = new Worker(script, {
      eval: true,
      name: 'wal',
      resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 4 },
    });
    worker.on('message', (response: WriteResponse) => this.#onResponse(response));
    worker.on('error', (cause) => this.#fail(new Error("the log's thread failed", { cause })));
    worker.on('exit', () => this.#fail(new Error("the log's thread ended")));
    return worker;
  }
  #onResponse(response: WriteResponse): void {
    const write = this.#pending[0];
    if (write?.id !== response.id) {
      this.#fail(new Error(`the log's thread responded to write ${response.id}, which is not the oldest pending one`));
      return;
    }
    this.#pending.shift();
    if ('tookMs' in response) write.resolve(response.tookMs);
    else write.reject(Object.assign(new Error(response.error), { code: response.code }));
  }
  #fail(err: Error): void {
    this.#failure ??= err;
    for (const write of this.#pending.splice(0)) write.reject(err);
  }
}
