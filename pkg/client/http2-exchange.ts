import { StringDecoder } from 'node:string_decoder';
import { ClientStream } from '../transport/http2/client-stream.ts';
import type { ClientConnection } from '../transport/http2/client-connection.ts';
import type { HeaderField } from '../transport/http2/header-decoder.ts';
import { requestBlock } from '../transport/http2/header-encoder.ts';
import { connectionError } from './client-error.ts';
import type { TransportRequest, TransportResponse } from './transport.ts';

/** The limit on unread response data, beyond which flow control pauses the server. */
const unreadCharactersMax = 1024 * 1024;

/** Thrown when the server provably did not process the request: it may be sent again on another connection. */
export class StreamRefused extends Error {
  override readonly name = 'StreamRefused';
}

interface Settler<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (reason: unknown) => void;
}

/** One request and its response on an HTTP/2 connection. */
export class Http2Exchange extends ClientStream implements AsyncIterableIterator<string> {
  readonly #connection: ClientConnection;
  readonly #method: string;
  readonly #signal: AbortSignal;
  readonly #isBinary: boolean;
  #respond: Settler<TransportResponse> | undefined;
  #reader: Settler<IteratorResult<string, undefined>> | undefined;
  /** Handles characters that are split across frames. */
  #decoder: StringDecoder | undefined;
  #unread = '';
  #receivedBytes = 0;
  /** The Content-Length, or undefined if the header is absent. */
  #announcedBytes: number | undefined;
  /** An abort reason can be any value, not only an Error. */
  #end: 'whole' | { readonly reason: unknown } | undefined;

  constructor(connection: ClientConnection, authority: string, request: TransportRequest) {
    const { method, path, headers, body, signal } = request;
    super(
      requestBlock(method, path, { scheme: 'https', authority }, headers),
      body === undefined ? Buffer.alloc(0) : Buffer.from(body),
    );
    this.#connection = connection;
    this.#method = method;
    this.#signal = signal;
    this.#isBinary = request.binary === true;
  }

  send(): Promise<TransportResponse> {
    // A signal that is already aborted does not call new listeners.
    if (this.#signal.aborted) return Promise.reject(this.#signal.reason as Error);
    return new Promise((resolve, reject) => {
      this.#respond = { resolve, reject };
      this.#signal.addEventListener('abort', this.#abort);
      this.#connection.open(this);
    });
  }

  // Methods called by the connection.

  override get isFull(): boolean {
    return this.#unread.length > unreadCharactersMax;
  }
  takeHeaders(fields: readonly HeaderField[]): void {
    const headers = (name: string): readonly string[] =>
      fields.flatMap((each) => (each.name === name ? [each.value] : []));
    const header = (name: string): string | undefined => headers(name)[0];
    const status = Number(header(':status'));
    // Skip informational responses and trailers.
    if (status < 200 || this.#respond === undefined) return;
    const length = header('content-length');
    if (length !== undefined && this.#method !== 'HEAD') this.#announcedBytes = Number(length);
    this.#respond.resolve({ status, header, headers, body: this, ...(this.#isBinary && { isBinary: true }) });
    this.#respond = undefined;
  }
  takeData(bytes: Buffer): void {
    this.#receivedBytes += bytes.length;
    this.#unread += this.#isBinary ? bytes.toString('latin1') : this.#textOf(bytes);
    if (this.#unread !== '') this.#report();
  }
  #textOf(bytes: Buffer): string {
    const isCut = (bytes.at(-1) ?? 0) >= 0x80;
    if (isCut) this.#decoder ??= new StringDecoder('utf8');
    return this.#decoder === undefined ? bytes.toString('utf8') : this.#decoder.write(bytes);
  }
  takeEnd(): void {
    if (this.#respond !== undefined) this.fail('the server closed the stream without a response', true);
    else if ((this.#announcedBytes ?? this.#receivedBytes) === this.#receivedBytes) this.#finish('whole');
    else this.fail(`received only ${this.#receivedBytes} of ${this.#announcedBytes} bytes`, true);
  }
  fail(reason: string, sent: boolean): void {
    const when = this.#respond === undefined ? ' while reading the response' : '';
    const lost = `${this.#method}: the connection was lost${when}: ${reason}`;
    this.#finish({ reason: sent ? connectionError(lost) : new StreamRefused(reason) });
  }

  // Methods called by the reader of the body.

  [Symbol.asyncIterator](): this {
    return this;
  }
  next(): Promise<IteratorResult<string, undefined>> {
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
      this.#report();
    });
  }
  return(): Promise<IteratorResult<string, undefined>> {
    this.#unread = '';
    if (this.#end === undefined) this.#connection.cancel(this);
    return Promise.resolve({ done: true, value: undefined });
  }

  #report(): void {
    const reader = this.#reader;
    if (reader === undefined || (this.#unread === '' && this.#end === undefined)) return;
    this.#reader = undefined;
    if (this.#unread !== '') {
      const value = this.#unread;
      this.#unread = '';
      reader.resolve({ done: false, value });
      this.#connection.acknowledge(this);
    } else if (this.#end === 'whole' || this.#end === undefined) reader.resolve({ done: true, value: undefined });
    else reader.reject(this.#end.reason);
  }
  #finish(end: 'whole' | { readonly reason: unknown }): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#signal.removeEventListener('abort', this.#abort);
    if (end !== 'whole') this.#respond?.reject(end.reason);
    this.#respond = undefined;
    this.#report();
  }
  readonly #abort = (): void => {
    this.#unread = '';
    // Finish first, so that the caller receives this reason.
    this.#finish({ reason: this.#signal.reason });
    this.#connection.cancel(this);
  };
}
