import { ClientError } from '../../client/client-error.ts';
import type { TransportRequest, TransportResponse } from '../../client/transport.ts';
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
  new ClientError('unavailable', 'the server does not answer', { status: 0, reason: '' }, { cause });

/** Requests as a browser sends them, to the server that the page is about. */
export class FetchTransport implements BrowserTransport {
  readonly #base: string;
  readonly #token: string | undefined;

  /** `base` has no slash at its end. Without a token the server, or a proxy before it, knows the user by itself. */
  constructor(base: string, token: string | undefined) {
    this.#base = base;
    this.#token = token;
  }

  async send({ method, path, headers, body, signal }: TransportRequest): Promise<TransportResponse> {
    const authorization = this.#token === undefined ? {} : { authorization: `Bearer ${this.#token}` };
    const options = { method, headers: { ...headers, ...authorization }, signal, credentials: 'omit' as const };
    const answer = await fetch(this.#base + path, { ...options, ...(body !== undefined && { body }) }).catch(
      (cause) => {
        throw signal.aborted ? signal.reason : unreachable(cause);
      },
    );
    return {
      status: answer.status,
      header: (name) => answer.headers.get(name) ?? undefined,
      // A browser joins several by commas.
      headers: (name) => [answer.headers.get(name) ?? []].flat(),
      body: textOf(answer.body),
    };
  }

  /**
   * A WebSocket to a path. Browsers open only six connections of HTTP/1.1 to one server, but any number of these.
   * A browser cannot send a header with it: the token travels as a subprotocol, as Kubernetes reads it.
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
    // Each request ends by its own signal.
  }
}
