import type { IncomingHttpHeaders } from 'node:http';
import { Readable } from 'node:stream';
import type { ServerStream } from './server-stream.ts';

/** A request as a stream of its body, with the members that handlers of Node's IncomingMessage use. */
export class Http2Request extends Readable {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  /** Alternating names and values, as the client sent them. */
  readonly rawHeaders: readonly string[];
  readonly socket: { readonly remoteAddress?: string | undefined };
  readonly #stream: ServerStream;
  #unread = 0;
  #receivedBytes = 0;

  constructor(stream: ServerStream, socket: { readonly remoteAddress?: string | undefined }) {
    super();
    const headers: Record<string, string> = {};
    const pseudoHeaders: Record<string, string> = {};
    const raw: string[] = [];
    for (const { name, value } of stream.headers) {
      raw.push(name, value);
      const to = name.startsWith(':') ? pseudoHeaders : headers;
      const before = to[name];
      // A header may be named `constructor`, which every object inherits.
      to[name] = typeof before !== 'string' ? value : `${before}${name === 'cookie' ? '; ' : ', '}${value}`;
    }
    const { ':method': method = '', ':path': path = '', ':authority': ca } = pseudoHeaders;
    if (ca !== undefined) headers['host'] = ca;
    this.method = method;
    this.url = path;
    this.headers = headers;
    this.rawHeaders = raw;
    this.socket = socket;
    this.#stream = stream;
  }

  /** Called by the stream's listener. */
  receive(bytes: Buffer): void {
    this.#unread += bytes.length;
    this.#receivedBytes += bytes.length;
    if (Number(this.headers['content-length'] ?? Infinity) < this.#receivedBytes) this.#reject();
    else this.push(bytes);
  }
  /**
   * RFC 9113, section 8.1.1: the body length differs from content-length. The reader sees a lost connection, so it
   * cannot mistake a partial body for a complete one.
   */
  #reject(): void {
    this.#stream.reset('protocolError');
    this.destroy();
  }
  receiveEnd(): void {
    if (Number(this.headers['content-length'] ?? this.#receivedBytes) === this.#receivedBytes) this.push(null);
    else this.#reject();
  }

  override _read(): void {
    this.#stream.consumed(this.#unread);
    this.#unread = 0;
  }
}
