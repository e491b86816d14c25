import type { IncomingHttpHeaders } from 'node:http';
import { ByteCollector } from '../../base/memory/byte-collector.ts';
import type { ServerStream } from './server-stream.ts';

/**
 * A request with the members that handlers of Node's IncomingMessage use. Iterating it yields the body once. It is not
 * a Readable, whose events and ticks cost more than decoding a small body.
 */
export class Http2Request implements AsyncIterable<Buffer> {
  readonly method: string = '';
  readonly url: string = '';
  readonly headers: IncomingHttpHeaders;
  /** Alternating names and values, as the client sent them. */
  readonly rawHeaders: readonly string[];
  readonly socket: { readonly remoteAddress?: string | undefined };
  readonly #stream: ServerStream;
  /** The stream's window limits its size, and grows only when it is read. */
  readonly #unread = new ByteCollector();
  #receivedBytes = 0;
  #state: 'open' | 'complete' | 'closed' = 'open';
  #wake: (() => void) | undefined;

  constructor(stream: ServerStream, socket: { readonly remoteAddress?: string | undefined }) {
    const headers: Record<string, string> = {};
    const raw: string[] = [];
    let authority: string | undefined;
    for (const { name, value } of stream.headers) {
      raw.push(name, value);
      if (!name.startsWith(':')) {
        const before = headers[name];
        // A header may be named `constructor`, which every object inherits.
        headers[name] = typeof before !== 'string' ? value : `${before}${name === 'cookie' ? '; ' : ', '}${value}`;
      } else if (name === ':method') this.method = value;
      else if (name === ':path') this.url = value;
      else if (name === ':authority') authority = value;
    }
    if (authority !== undefined) headers['host'] = authority;
    this.headers = headers;
    this.rawHeaders = raw;
    this.socket = socket;
    this.#stream = stream;
  }

  /** Returns the unread body if all of it has arrived. Most bodies come together with their headers. */
  takeBody(): Buffer | undefined {
    return this.#state === 'complete' ? this.#take() : undefined;
  }

  /** Throws if the stream closes before the whole body has been read. */
  async *[Symbol.asyncIterator](): AsyncIterator<Buffer> {
    for (;;) {
      if (this.#state === 'closed') throw new Error('the request was aborted');
      if (this.#unread.length > 0) yield this.#take();
      else if (this.#state === 'complete') return;
      else
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  #take(): Buffer {
    const bytes = this.#unread.take();
    this.#stream.consumed(bytes.length);
    return bytes;
  }

  // --- for the stream's listener

  receive(bytes: Buffer): void {
    this.#receivedBytes += bytes.length;
    if (Number(this.headers['content-length'] ?? Infinity) < this.#receivedBytes) return this.#reject();
    this.#unread.push(bytes);
    this.#wake?.();
  }
  receiveEnd(): void {
    if (Number(this.headers['content-length'] ?? this.#receivedBytes) !== this.#receivedBytes) return this.#reject();
    if (this.#state === 'open') this.#state = 'complete';
    this.#wake?.();
  }
  closed(): void {
    if (this.#state !== 'complete' || this.#unread.length > 0) this.#state = 'closed';
    this.#unread.take();
    this.#wake?.();
  }
  /**
   * RFC 9113, section 8.1.1: the body length differs from content-length. The reader sees a lost connection, so it
   * cannot mistake a partial body for a complete one.
   */
  #reject(): void {
    this.#stream.reset('protocolError');
  }
}
