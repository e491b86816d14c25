import { EventEmitter } from 'node:events';
import { httpDate } from '../../base/http/http-date.ts';
import { responseBlock } from './header-encoder.ts';
import type { ServerStream } from './server-stream.ts';

/** The number of buffered bytes above which a writer should wait for `drain`. */
const queuedBytesMax = 16 * 1024;

/**
 * The response to one request, with the members that users of Node's ServerResponse need. It is not a Writable, which
 * would send the end of a short response in a separate frame after its body.
 */
export class Http2Response extends EventEmitter {
  statusCode = 200;
  headersSent = false;
  writableEnded = false;
  destroyed = false;
  readonly #stream: ServerStream;
  readonly #headers: Record<string, string | readonly string[]> = {};
  #queuedBytes = 0;
  #isFull = false;

  constructor(stream: ServerStream) {
    super();
    this.#stream = stream;
  }

  setHeader(name: string, value: string | readonly string[]): void {
    this.#headers[name.toLowerCase()] = value;
  }
  removeHeader(name: string): void {
    delete this.#headers[name.toLowerCase()];
  }
  flushHeaders(): void {
    if (this.headersSent || this.destroyed) return;
    this.headersSent = true;
    this.#headers['date'] ??= httpDate();
    this.#stream.respond(responseBlock(this.statusCode, this.#headers));
  }
  /** Returns false when the writer should wait for `drain`. */
  write(chunk: Buffer | string): boolean {
    if (this.destroyed || this.writableEnded) return false;
    this.flushHeaders();
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    this.#queuedBytes += bytes.length;
    this.#stream.write(bytes, () => this.#written(bytes.length));
    this.#isFull ||= this.#queuedBytes > queuedBytesMax;
    return !this.#isFull;
  }
  end(chunk?: Buffer | string): void {
    if (this.destroyed || this.writableEnded) return;
    this.flushHeaders();
    if (chunk !== undefined && chunk.length > 0)
      this.#stream.write(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
    this.writableEnded = true;
    this.#stream.end();
  }
  /** Resets the stream, so that the client does not treat the response as complete. */
  destroy(): void {
    this.#stream.reset('internalError');
  }
  /** Called by the stream's listener. */
  closed(): void {
    this.destroyed = true;
    this.emit('close');
  }

  #written(bytes: number): void {
    this.#queuedBytes -= bytes;
    if (!this.#isFull || this.#queuedBytes > 0) return;
    this.#isFull = false;
    this.emit('drain');
  }
}
