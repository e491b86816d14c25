import type { Duplex } from 'node:stream';
import type { Source } from './web-socket-sender.ts';

/** The limit of data that the backend has not received. Above it, the client is paused. */
const bufferedBytesMax = 1024 * 1024;
/** What a queued message costs besides its data, so that tiny messages reach the limit too. */
const messageCostBytes = 1024;

/**
 * Sends a client's messages to a backend, at the backend's pace. kubectl sends many small messages, and a write and a
 * pause for each of them would take a quarter of an upload's time.
 */
export class SocketSender {
  readonly #backend: Duplex;
  readonly #source: Source;
  #unsentBytes = 0;
  constructor(backend: Duplex, source: Source) {
    this.#backend = backend;
    this.#source = source;
  }

  send(message: Buffer): void {
    if (!this.#backend.writable) return;
    if (this.#backend.writableCorked === 0) {
      this.#backend.cork();
      setImmediate(() => this.#backend.uncork());
    }
    const costBytes = message.length + messageCostBytes;
    this.#unsentBytes += costBytes;
    this.#backend.write(message, () => {
      this.#unsentBytes -= costBytes;
      if (this.#unsentBytes < bufferedBytesMax) this.#source.resume();
    });
    if (this.#unsentBytes >= bufferedBytesMax) this.#source.pause();
  }
}
