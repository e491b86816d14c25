import type { Writable } from 'node:stream';
import { countStreamedBytes } from './memory/streamed-bytes.ts';

/** The limit of data that the connection has not accepted. Above it, the source is paused. */
const unsentBytesMax = 512 * 1024;
/** What a queued chunk costs besides its data, so that tiny chunks reach the limit too. */
const chunkCostBytes = 1024;

export interface Source {
  pause(): unknown;
  resume(): unknown;
}

/** Writes a chunk, and calls `done` when it has been sent or has failed. */
export type SendChunk = (chunk: Buffer, done: () => void) => void;

/**
 * Writes the data of a source to a connection, at the connection's pace. What arrives in one turn of the event loop is
 * written in one call. TLS delivers at most 16 KiB at a time, and a write and a pause for each would double the cost.
 */
export class PacedWriter {
  readonly #connection: Writable;
  readonly #source: Source;
  readonly #send: SendChunk;
  #unsentBytes = 0;
  #isCorked = false;
  #hasPaused = false;

  /** `send` is for a protocol that frames the chunks before it writes them to the connection. */
  constructor(connection: Writable, source: Source, send: SendChunk = (chunk, done) => connection.write(chunk, done)) {
    this.#connection = connection;
    this.#source = source;
    this.#send = send;
  }

  /** Discards the chunk if the connection has ended. */
  write(chunk: Buffer): void {
    countStreamedBytes(chunk.length);
    if (!this.#connection.writable) return;
    this.#corkForThisTurn();
    const costBytes = chunk.length + chunkCostBytes;
    this.#unsentBytes += costBytes;
    this.#send(chunk, () => this.#release(costBytes));
    if (this.#unsentBytes < unsentBytesMax) return;
    this.#hasPaused = true;
    this.#source.pause();
  }

  #corkForThisTurn(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#connection.cork();
    setImmediate(() => {
      this.#isCorked = false;
      this.#connection.uncork();
    });
  }

  #release(costBytes: number): void {
    this.#unsentBytes -= costBytes;
    if (this.#hasPaused && this.#unsentBytes < unsentBytesMax) {
      this.#hasPaused = false;
      this.#source.resume();
    }
  }
}
