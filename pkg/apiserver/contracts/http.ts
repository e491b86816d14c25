import type { IncomingHttpHeaders } from 'node:http';

/**
 * A request, however it came: over HTTP/1.1, HTTP/2, or by a call within the process. Iterating it gives its body, once;
 * the loop throws when the client is gone before the end, and cuts the connection when it is left early.
 */
export interface HttpRequest extends AsyncIterable<Uint8Array> {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
  /** Names and values in turn, as the client sent them. */
  readonly rawHeaders: readonly string[];
  readonly socket: { readonly remoteAddress?: string | undefined };
}

/** What all kinds of responses have in common. */
export interface HttpResponse {
  statusCode: number;
  readonly headersSent: boolean;
  readonly writableEnded: boolean;
  readonly destroyed: boolean;
  /** What has been written of the body, compressed if it is; kept by the writer. */
  bodyBytes?: number;
  setHeader(name: string, value: string | readonly string[]): unknown;
  removeHeader(name: string): void;
  flushHeaders(): void;
  /** Returns false when the writer should wait for `drain`. */
  write(chunk: Buffer | string): boolean;
  end(chunk?: Buffer | string): unknown;
  /** Ends with a whole body where `end` could not distinguish a slow client from one that has stalled. */
  endInChunks?(body: Buffer): void;
  /** Cuts the response short. */
  destroy(): unknown;
  on(event: 'drain' | 'close' | 'error', listener: () => void): unknown;
  once(event: 'drain' | 'close' | 'error', listener: () => void): unknown;
  off(event: 'drain' | 'close' | 'error', listener: () => void): unknown;
}
