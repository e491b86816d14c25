import { ClientError } from '../../../client/client-error.ts';
import type { TransportRequest, TransportResponse } from '../../../client/transport.ts';
import type { BrowserTransport } from './browser-transport.ts';

async function* textOf(body: ReadableStream<Uint8Array> | null): AsyncGenerator<string> {
  if (body === null) return;
  const reader = body.getReader();
  const decoder = new TextDecoder();
  try {
    for (let part = await reader.read(); !part.done; part = await reader.read())
      yield decoder.decode(part.value, { stream: true });
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}

const unreachable = (cause: unknown): ClientError =>
  new ClientError('unavailable', 'the API server is unreachable', { status: 0, reason: '' }, { cause });

/** A transport that uses the browser's fetch and WebSocket. */
export class FetchTransport implements BrowserTransport {
  readonly #base: string;
  readonly #token: string | undefined;

  /** `base` has no trailing slash. Without a token, a proxy in front of the API server must authenticate the user. */
  constructor(base: string, token: string | undefined) {
    this.#base = base;
    this.#token = token;
  }

  async send({ method, path, headers, body, signal }: TransportRequest): Promise<TransportResponse> {
    const authorization = this.#token === undefined ? {} : { authorization: `Bearer ${this.#token}` };
    const options = { method, headers: { ...headers, ...authorization }, signal, credentials: 'omit' as const };
    const response = await fetch(this.#base + path, { ...options, ...(body !== undefined && { body }) }).catch(
      (cause) => {
        throw signal.aborted ? signal.reason : unreachable(cause);
      },
    );
    return {
      status: response.status,
      header: (name) => response.headers.get(name) ?? undefined,
      // Browsers join repeated headers with commas.
      headers: (name) => [response.headers.get(name) ?? []].flat(),
      body: textOf(response.body),
    };
  }

  /**
   * Opens a WebSocket, which does not count toward the browser's limit of six connections. Browsers cannot set its
   * headers, so the token is sent as a subprotocol.
   */
  openSocket(path: string, protocol: string): WebSocket {
    const url = new URL(this.#base + path, location.href);
    url.protocol = url.protocol.replace('http', 'ws');
    const bytes = new TextEncoder().encode(this.#token ?? '');
    const encoded = btoa(String.fromCharCode(...bytes))
      .replaceAll('+', '-')
      .replaceAll('/', '_')
      .replaceAll('=', '');
    const token = this.#token === undefined ? [] : [`base64url.bearer.authorization.k8s.io.${encoded}`];
    return new WebSocket(url, [...token, protocol]);
  }

  close(): void {
    // Each request is canceled by its own signal.
  }
}
