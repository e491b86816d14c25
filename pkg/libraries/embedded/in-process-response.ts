import type { HttpResponse } from '../../apiserver/contracts/http.ts';
import { connectionError } from '../../client/client-error.ts';
import type { TransportResponse } from '../../client/transport.ts';

/** The writer gets backpressure when this many bytes are unread. */
const unreadBytesMax = 1024 * 1024;

type Event = 'drain' | 'close' | 'error';

interface Settler<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * An HTTP response for an in-process client. Chunks written in one event loop turn are delivered together in the next,
 * as over a socket. Delivering each event separately would make controllers write their status more often.
 */
export class InProcessResponse implements HttpResponse, AsyncIterableIterator<string> {
  statusCode = 200;
  headersSent = false;
  writableEnded = false;
  destroyed = false;
  readonly #headers = new Map<string, string | readonly string[]>();
  readonly #listeners: { readonly event: Event; readonly listener: () => void; readonly once: boolean }[] = [];
  #answer: Settler<TransportResponse> | undefined;
  #reader: Settler<IteratorResult<string, undefined>> | undefined;
  #chunks: (Buffer | string)[] = [];
  #unreadBytes = 0;
  #unreadMax = unreadBytesMax;
  #isScheduled = false;
  /** The error that ended the response early. */
  #failure: { readonly reason: unknown } | undefined;

  constructor(answer: Settler<TransportResponse>) {
    this.#answer = answer;
  }

  // --- server side

  setHeader(name: string, value: string | readonly string[]): void {
    this.#headers.set(name.toLowerCase(), value);
  }
  removeHeader(name: string): void {
    this.#headers.delete(name.toLowerCase());
  }
  flushHeaders(): void {
    if (this.headersSent || this.destroyed) return;
    this.headersSent = true;
    this.#deliverSoon();
  }
  write(chunk: Buffer | string): boolean {
    if (this.destroyed || this.writableEnded) return false;
    this.headersSent = true;
    this.#chunks.push(chunk);
    this.#unreadBytes += chunk.length;
    this.#deliverSoon();
    return this.#unreadBytes <= this.#unreadMax;
  }
  end(chunk?: Buffer | string): void {
    if (this.destroyed || this.writableEnded) return;
    this.headersSent = true;
    if (chunk !== undefined && chunk.length > 0) this.#chunks.push(chunk);
    this.writableEnded = true;
    this.#deliverSoon();
  }
  destroy(): void {
    this.abort(connectionError('the connection was lost while reading the response'));
  }
  on(event: Event, listener: () => void): void {
    this.#listeners.push({ event, listener, once: false });
  }
  once(event: Event, listener: () => void): void {
    this.#listeners.push({ event, listener, once: true });
  }
  off(event: Event, listener: () => void): void {
    const at = this.#listeners.findIndex((row) => row.event === event && row.listener === listener);
    if (at >= 0) this.#listeners.splice(at, 1);
  }

  // --- listener side

  /** Aborts the response on both sides, and passes the reason to the client. */
  abort(reason: unknown): void {
    if (this.destroyed) return;
    this.#failure ??= { reason };
    this.#chunks = [];
    this.#close();
    this.#notifyReader();
  }
  /** Removes the limit on unread bytes, so that a slow client cannot delay shutdown. */
  disableBackpressure(): void {
    this.#unreadMax = Infinity;
    this.#emit('drain');
  }

  // --- client side

  [Symbol.asyncIterator](): this {
    return this;
  }
  next(): Promise<IteratorResult<string, undefined>> {
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
      if (!this.#isScheduled) this.#notifyReader();
    });
  }
  return(): Promise<IteratorResult<string, undefined>> {
    this.#chunks = [];
    this.#close();
    return Promise.resolve({ done: true, value: undefined });
  }

  #deliverSoon(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.headersSent) this.#sendHeaders();
      this.#notifyReader();
      if (this.writableEnded) this.#close();
    });
  }
  #sendHeaders(): void {
    const headers = (name: string): readonly string[] => [this.#headers.get(name) ?? []].flat();
    this.#answer?.resolve({ status: this.statusCode, headers, header: (name) => headers(name)[0], body: this });
    this.#answer = undefined;
  }
  #notifyReader(): void {
    if (this.#failure !== undefined) this.#answer?.reject(this.#failure.reason);
    const reader = this.#reader;
    if (reader === undefined) return;
    const value = this.#takeText();
    if (value === '' && !this.writableEnded && !this.destroyed) return;
    this.#reader = undefined;
    if (value !== '') reader.resolve({ done: false, value });
    else if (this.#failure === undefined) reader.resolve({ done: true, value: undefined });
    else reader.reject(this.#failure.reason);
  }
  /** Returns the buffered text, or '' if it may end in the middle of a UTF-8 sequence. */
  #takeText(): string {
    const last = this.#chunks.at(-1);
    const isPartial = typeof last === 'object' && (last.at(-1) ?? 0) >= 0x80 && !this.writableEnded;
    if (last === undefined || isPartial) return '';
    const chunks = this.#chunks;
    this.#chunks = [];
    const wasFull = this.#unreadBytes > this.#unreadMax;
    this.#unreadBytes = 0;
    if (wasFull) this.#emit('drain');
    if (chunks.length === 1) return last.toString();
    return Buffer.concat(chunks.map((chunk) => (typeof chunk === 'string' ? Buffer.from(chunk) : chunk))).toString();
  }
  #close(): void {
    if (this.destroyed) return;
    this.destroyed = true;
    this.#emit('close');
  }
  #emit(event: Event): void {
    for (const row of [...this.#listeners]) {
      if (row.event !== event) continue;
      if (row.once) this.off(event, row.listener);
      row.listener();
    }
  }
}
