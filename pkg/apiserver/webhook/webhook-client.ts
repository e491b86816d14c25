import { parseJson, readJson } from '../../api/decode/json-text.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { type JsonObject, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { linkSignal } from '../../base/signals.ts';
import type { KeptConnections, Outgoing, OutgoingResponse } from '../contracts/outgoing.ts';
import { sendCounted } from '../outgoing/send-counted.ts';
import type { ClientCredentials } from '../outgoing/kubeconfig.ts';
import { wholeBody } from '../outgoing/whole-body.ts';
import { cleanPath } from '../outgoing/clean-path.ts';
import { connectText } from './connect-errors.ts';
import { WebhookError } from './errors.ts';
import { credentialsFor } from './server-credentials.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import { resolveService, UnreachableServiceError, type ResolverDeps } from '../endpoints/service-resolver.ts';

/** The clientConfig of a webhook with its defaults. Either `url` or `service` is set. */
export interface WebhookTarget {
  readonly url?: string;
  readonly service?: ServiceReference & { readonly path?: string };
  /** Base64-encoded PEM. Defaults to the system roots. */
  readonly caBundle?: string;
}

export interface WebhookCallOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Credentials by server name (see server-credentials.ts); absent: none are sent. */
  readonly users?: ReadonlyMap<string, ClientCredentials>;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly serverName: string;
  /** The port in the URL. An endpoint of a Service can listen on another. */
  readonly serverPort: number;
  readonly path: string;
  /** The URL in error messages. */
  readonly shown: string;
}

/** The credentials and trusted CAs of a connection. */
type Identity = ClientCredentials & { readonly ca?: string };

const noUsers: ReadonlyMap<string, ClientCredentials> = new Map();
const responseBytesMax = 3 * 1024 * 1024;
const connectionsPerServerMax = 25;

export interface WebhookDeps extends ResolverDeps {
  readonly clock: Clock;
  readonly outgoing: Outgoing;
}

/**
 * Calls webhooks over HTTPS by POSTing a JSON object and reading one back. A Service is resolved for each call, and
 * has the server name NAME.NAMESPACE.svc. Connections are kept open and shared by calls with the same address, CA and
 * credentials. Redirects are not followed.
 */
export class WebhookClient {
  readonly #resolver: ResolverDeps;
  readonly #clock: Clock;
  readonly #connections: KeptConnections;
  constructor({ clock, outgoing, ...resolver }: WebhookDeps) {
    this.#resolver = resolver;
    this.#clock = clock;
    this.#connections = outgoing.keepAlive(connectionsPerServerMax);
  }

  /** Throws WebhookError, or the reason of `signal` when the caller aborts. */
  async call(
    target: WebhookTarget,
    body: JsonObject,
    { timeoutMs, signal, users = noUsers }: WebhookCallOptions,
  ): Promise<JsonObject> {
    const link = linkSignal(signal);
    let late = false;
    const timer = this.#clock.after(timeoutMs, () => {
      late = true;
      link.abort(new Error('timed out'));
    });
    let shown =
      target.url?.replace(/^(https:\/\/[^/?#]+)([^?#]*)/, (_, host: string, path: string) => host + cleanPath(path)) ??
      `https://${target.service?.name ?? ''}.${target.service?.namespace ?? ''}.svc:${String(target.service?.port ?? 443)}${cleanPath(target.service?.path ?? '/')}`;
    shown = `${shown}${shown.includes('?') ? '&' : '?'}timeout=${String(Math.round(timeoutMs / 1000))}s`;
    try {
      const endpoint = await this.#endpoint(target, timeoutMs);
      const configured = credentialsFor(users, endpoint.serverName, endpoint.serverPort);
      const credentials =
        configured?.latest === undefined ? configured : await configured.latest(this.#clock.monotonicMs());
      return await this.#post(endpoint, { ...cas(target), ...credentials }, jsonText(body), link.signal);
    } catch (err) {
      if (late)
        throw new WebhookError('timeout', `Post ${JSON.stringify(shown)}: context deadline exceeded`, { cause: err });
      if (signal.aborted) throw signal.reason;
      if (err instanceof WebhookError && (err.code === 'connect' || err.code === 'service'))
        throw new WebhookError(err.code, `Post ${JSON.stringify(shown)}: ${err.message}`, { cause: err });
      throw err;
    } finally {
      timer.cancel();
      link.unlink();
    }
  }

  /** Closes all connections and aborts their calls. */
  close(): void {
    this.#connections.close();
  }

  async #endpoint({ url, service }: WebhookTarget, timeoutMs: number): Promise<Endpoint> {
    const query = `timeout=${String(Math.round(timeoutMs / 1000))}s`;
    if (service !== undefined) {
      const { host, port } = await resolveService(service, this.#resolver).catch((cause: unknown) => {
        throw cause instanceof UnreachableServiceError ? new WebhookError('service', cause.message, { cause }) : cause;
      });
      const path = cleanPath(service.path ?? '/');
      const serverName = `${service.name}.${service.namespace}.svc`;
      return {
        host,
        port,
        serverName,
        serverPort: service.port,
        path: `${path}?${query}`,
        shown: `https://${serverName}:${String(service.port)}${path}`,
      };
    }
    let parsed: URL;
    try {
      parsed = new URL(url ?? '');
    } catch (cause) {
      throw new WebhookError('config', `the webhook's url ${JSON.stringify(url)} cannot be read`, { cause });
    }
    if (parsed.protocol !== 'https:')
      throw new WebhookError('config', `the webhook's url ${JSON.stringify(url)} must begin with https://`);
    const host = parsed.hostname.replace(/^\[|\]$/g, '');
    const port = parsed.port === '' ? 443 : Number(parsed.port);
    return {
      host,
      port,
      serverName: host,
      serverPort: port,
      path: `${cleanPath(parsed.pathname)}${parsed.search === '' ? '?' : `${parsed.search}&`}${query}`,
      shown: url ?? '',
    };
  }

  async #post(endpoint: Endpoint, identity: Identity, body: string, signal: AbortSignal): Promise<JsonObject> {
    const { host, port, serverName, serverPort, path } = endpoint;
    const response = await sendCounted(this.#connections, {
      tls: { ...identity, serverName },
      host,
      port,
      path,
      method: 'POST',
      signal,
      headers: {
        host: `${serverName}${serverPort === 443 ? '' : `:${String(serverPort)}`}`,
        'content-type': 'application/json',
        accept: 'application/json',
        'user-agent': 'kube-apiserver-admission',
        'content-length': String(Buffer.byteLength(body)),
        ...identity.headers,
      },
      body,
    }).catch((cause: unknown) => {
      throw new WebhookError('connect', connectText(cause, `${host}:${String(port)}`), { cause });
    });
    return readResponse(response, endpoint);
  }
}

function cas({ caBundle = '' }: WebhookTarget): { readonly ca?: string } {
  return caBundle === '' ? {} : { ca: Buffer.from(caBundle, 'base64').toString() };
}

async function readResponse(response: OutgoingResponse, endpoint: Endpoint): Promise<JsonObject> {
  const text = await wholeBody(
    response,
    responseBytesMax,
    () =>
      new WebhookError('body', `the response of ${endpoint.shown} is larger than ${String(responseBytesMax)} bytes`),
  );
  const { status } = response;
  const type = response.headers['content-type'] ?? '';
  if (status < 200 || status > 299) {
    // Only a text body is useful in an error message.
    const reported = type === '' || type.startsWith('text/') ? text.trim().slice(0, 1024) : '';
    throw new WebhookError(
      'status',
      status >= 300 && status < 400
        ? 'redirects are not followed'
        : reported === ''
          ? `the server responded with the status code ${String(status)} but did not return more information`
          : reported,
      { status, body: reported },
    );
  }
  if (text === '')
    throw new WebhookError('body', `0-length response with status code: ${String(status)} and content type: ${type}`);
  try {
    const value: unknown = readJson(text);
    if (isJsonObject(value)) return value;
  } catch (cause) {
    throw new WebhookError('body', `couldn't get version/kind; json parse error: ${syntaxProblem(text)}`, { cause });
  }
  throw new WebhookError('body', `the response of ${endpoint.shown} is not a JSON object`);
}

/** Returns the message of the API's own JSON parser. */
function syntaxProblem(text: string): string {
  try {
    parseJson(text);
  } catch (err) {
    return errorMessage(err);
  }
  return 'invalid JSON';
}
