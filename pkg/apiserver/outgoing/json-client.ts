import { readJson } from '../../api/decode/json-text.ts';
import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { jsonText } from '../../base/json-text.ts';
import { linkSignal } from '../../base/signals.ts';
import type { KeptConnections, Outgoing, OutgoingResponse, ReceivedHeaders } from '../contracts/outgoing.ts';
import { OutgoingError, type Destination } from './kubeconfig.ts';
import { sendCounted } from './send-counted.ts';
import { wholeBody } from './whole-body.ts';
import { cleanPath } from './clean-path.ts';

export interface JsonCallOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

export interface JsonResponse {
  readonly status: number;
  readonly headers: ReceivedHeaders;
  readonly body: unknown;
}

/** Larger responses are rejected: no call of this server needs more. */
const responseBytesMax = 8 * 1024 * 1024;
const connectionsMax = 64;

export interface JsonClientDeps {
  readonly clock: Clock;
  readonly outgoing: Outgoing;
}

/** Calls one server with JSON over persistent connections. Every call ends within its timeout. */
export class JsonClient {
  #to: Destination;
  readonly #url: URL;
  readonly #clock: Clock;
  readonly #connections: KeptConnections;
  constructor(to: Destination, { clock, outgoing }: JsonClientDeps) {
    this.#to = to;
    this.#url = new URL(to.url);
    this.#clock = clock;
    this.#connections = outgoing.keepAlive(connectionsMax);
  }

  get url(): string {
    return this.#url.href;
  }

  /**
   * `path` replaces the path of the URL. Returns a response of any status. Throws OutgoingError unreachable or
   * badAnswer.
   */
  async call(
    method: string,
    {
      path,
      body,
      headers,
    }: { readonly path?: string; readonly body?: unknown; readonly headers?: Readonly<Record<string, string>> },
    { timeoutMs, signal }: JsonCallOptions,
  ): Promise<JsonResponse> {
    const link = linkSignal(signal);
    const timer = this.#clock.after(timeoutMs, () => link.abort(new Error(`no response within ${timeoutMs} ms`)));
    try {
      if (this.#to.latest !== undefined)
        this.#to = { ...this.#to, ...(await this.#to.latest(this.#clock.monotonicMs())) };
      const response = await this.#send(
        method,
        path ?? `${cleanPath(this.#url.pathname)}${this.#url.search}`,
        body === undefined ? undefined : jsonText(body),
        headers ?? {},
        link.signal,
      );
      const text = await wholeBody(
        response,
        responseBytesMax,
        () => new OutgoingError('badAnswer', `the response is longer than ${responseBytesMax} bytes`),
      );
      return { status: response.status, headers: response.headers, body: parsed(text) };
    } catch (cause) {
      if (cause instanceof OutgoingError) throw cause;
      const reason: unknown = link.signal.aborted ? link.signal.reason : cause;
      const url = `${this.#url.origin}${path ?? this.#url.pathname}`;
      throw new OutgoingError('unreachable', `${method} ${url}: ${errorMessage(reason)}`, { networkError: reason });
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  /**
   * Sends a POST that must return 200 or 201 with a JSON object. Transient errors are retried with `policy` as backoff,
   * up to `attempts` attempts in all.
   */
  async post(
    body: unknown,
    options: JsonCallOptions & { readonly attempts?: number; readonly policy?: BackoffOptions },
  ): Promise<Readonly<Record<string, unknown>>> {
    const { attempts = 5, policy = retry } = options;
    for (let attempt = 1; ; attempt++) {
      try {
        const { status, body: response } = await this.call('POST', { body }, options);
        if (status !== 200 && status !== 201)
          throw new OutgoingError('status', `POST ${this.url}: the server returned ${status}`, { status });
        if (typeof response !== 'object' || response === null)
          throw new OutgoingError('badAnswer', `POST ${this.url}: the response is not a JSON object`);
        return response as Readonly<Record<string, unknown>>;
      } catch (err) {
        if (
          attempt >= attempts ||
          options.signal?.aborted === true ||
          !(err instanceof OutgoingError) ||
          !isTransient(err)
        )
          throw err;
        await sleep(
          this.#clock,
          backoffMs(policy, attempt),
          options.signal === undefined ? {} : { signal: options.signal },
        );
      }
    }
  }

  close(): void {
    this.#connections.close();
  }

  #send(
    method: string,
    path: string,
    body: string | undefined,
    headers: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<OutgoingResponse> {
    const { hostname, port, protocol } = this.#url;
    const isPlain = protocol === 'http:';
    return sendCounted(this.#connections, {
      tls: isPlain ? 'none' : this.#to,
      host: hostname.replace(/^\[|\]$/g, ''),
      port: port === '' ? (isPlain ? 80 : 443) : Number(port),
      method,
      path,
      headers: {
        accept: 'application/json',
        ...(body === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(body)) }),
        ...this.#to.headers,
        ...headers,
      },
      ...(body === undefined ? {} : { body }),
      signal,
    });
  }
}

const retry: BackoffOptions = { baseMs: 500, factor: 1.5, maxMs: 10_000, jitter: 0 };

/** Reports whether the error is transient: the server did not respond, or is overloaded. */
function isTransient(err: OutgoingError): boolean {
  return err.code === 'unreachable' || (err.code === 'status' && (err.status === 429 || (err.status ?? 0) >= 500));
}

function parsed(text: string): unknown {
  try {
    return readJson(text) as unknown;
  } catch {
    return text;
  }
}
