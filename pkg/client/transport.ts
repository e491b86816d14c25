/** One HTTP request. `path` starts with a slash and includes the query. */
export interface TransportRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  /** Requests the raw body instead of decoded text. See `TransportResponse.isBinary`. */
  readonly binary?: true;
  /** Aborting it cancels the request, also while its response is being read. */
  readonly signal: AbortSignal;
}

export interface TransportResponse {
  readonly status: number;
  /** Returns the first value of a header. */
  header(name: string): string | undefined;
  /** Returns all values of a header, in order. A response may have several Warning headers. */
  headers(name: string): readonly string[];
  /**
   * The body as UTF-8 text in chunks. Rejects if the connection is lost before the end. Leaving the loop early cancels
   * the request.
   */
  readonly body: AsyncIterable<string>;
  /** Each character of `body` represents one byte, as requested. Some transports support only text. */
  readonly isBinary?: true;
}

/**
 * Sends requests to one server. A transport does not delay or retry requests, except those that the server provably did
 * not process. Rejects with ClientError code `unavailable` if there was no response. After `close` every request
 * rejects.
 */
export interface Transport {
  send(request: TransportRequest): Promise<TransportResponse>;
  close(): void;
}

export async function readText({ body }: TransportResponse): Promise<string> {
  let text = '';
  for await (const chunk of body) text += chunk;
  return text;
}

/** Returns a body of one chunk. */
export async function* chunks(text: string): AsyncGenerator<string> {
  yield text;
}

export function jsonTransportResponse(status: number, text: string): TransportResponse {
  const header = (name: string): string | undefined =>
    name.toLowerCase() === 'content-type' ? 'application/json' : undefined;
  return { status, header, headers: (name) => [header(name) ?? []].flat(), body: chunks(text) };
}
