import { once } from 'node:events';
import type * as Http2 from 'node:http2';
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { insecureTlsOptions } from '../../base/crypto/insecure-tls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorCode, errorMessage } from '../../base/errors.ts';
import { NotHttp1Error } from '../../base/http/response-syntax.ts';
import type { HTTPGetAction, HTTPHeader } from '../../generated/types/core-v1.ts';
import { bodyBytesMax, ByteReader, type ProbeResponse, readResponse, utf8Of } from './http-response.ts';

export interface HttpGet {
  /** The result of `httpTarget`, whose path and query are sent as they are. */
  readonly url: string;
  readonly headers: readonly HTTPHeader[];
  readonly userAgent: string;
  /** The timeout for the request, including redirects. */
  readonly timeoutMs: number;
  /** Hooks follow redirects to other hosts, and probes do not. */
  readonly followsOtherHosts?: boolean;
  /** HTTP2 is sent without TLS or negotiation. */
  readonly protocol?: HTTPGetAction['protocol'];
  readonly signal?: AbortSignal;
}

/** The request failed before a response's headers were complete. */
export class HttpGetError extends Error {
  /** The URL is HTTPS, and the server does not speak TLS. */
  readonly isPlainServer: boolean;
  constructor(url: string, cause: unknown) {
    const isPlainServer = /wrong version number|packet length too long/.test(errorMessage(cause));
    super(`Get "${url}": ${isPlainServer ? 'http: server gave HTTP response to HTTPS client' : errorMessage(cause)}`);
    this.isPlainServer = isPlainServer;
  }
}

interface Request {
  readonly url: URL;
  /** Path and query. The first request keeps dot segments, which URL removes. */
  readonly target: string;
  readonly host: string;
  readonly headers: readonly HTTPHeader[];
}

/** Tracks each connection of a call, so that it is closed at the deadline or on completion. */
type Own = <T extends { destroy(error?: Error): unknown }>(connection: T) => T;

const redirects = new Set([301, 302, 303, 307, 308]);
/** Not sent to another host after a redirect. */
const credentialHeaders = ['Authorization', 'Www-Authenticate', 'Cookie', 'Cookie2', 'Proxy-Authorization'];
const requestsMax = 10;

/**
 * Sends the GET request of a probe or lifecycle hook, as upstream's client does. Follows redirects,
 * and does not verify certificates. `body` is an Error if it could not be read. Rejects with HttpGetError.
 */
export async function httpGet(
  get: HttpGet,
  clock: Clock,
): Promise<{ readonly status: number; readonly body: string | Error }> {
  let request = firstRequest(get);
  const connections: { destroy(error?: Error): unknown }[] = [];
  let late: Error | undefined;
  const own: Own = (connection) => {
    connections.push(connection);
    if (late !== undefined) throw late;
    return connection;
  };
  const closeAll = (): void => connections.splice(0).forEach((connection) => connection.destroy(late));
  const giveUp = (): void => {
    late = new DOMException('too late', 'TimeoutError');
    closeAll();
  };
  const timer = clock.after(get.timeoutMs, giveUp);
  get.signal?.addEventListener('abort', giveUp);
  try {
    for (let count = 1; ; count++) {
      const { status, location, body } = await send(request, own, get.protocol === 'HTTP2');
      const url = redirects.has(status) && location !== undefined ? new URL(location, request.url) : undefined;
      const isSameHost = url?.hostname === request.url.hostname;
      if (url === undefined || !(isSameHost || get.followsOtherHosts === true))
        return { status, body: await body().catch((err: Error) => (late === undefined ? err : slowBody())) };
      if (count === requestsMax) throw new Error(`stopped after ${requestsMax} redirects`);
      closeAll();
      const host = URL.canParse(location ?? '') ? url.host : request.host;
      const headers = request.headers.filter(({ name }) => isSameHost || !credentialHeaders.includes(name));
      request = { url, target: `${url.pathname}${url.search}`, host, headers };
    }
  } catch (err) {
    throw new HttpGetError(get.url, dialError(late ?? (err as Error), request.url));
  } finally {
    timer.cancel();
    get.signal?.removeEventListener('abort', giveUp);
    closeAll();
  }
}

const slowBody = (): Error =>
  new Error('context deadline exceeded (Client.Timeout or context cancellation while reading body)');

function firstRequest({ url, headers: given, userAgent }: HttpGet): Request {
  const [, authority = '', rest = ''] = /^\w+:\/\/([^/]*)([^#]*)/.exec(url) ?? [];
  const all = given.map(({ name, value = '' }) => ({
    name: name.toLowerCase().replace(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase()),
    value: value.trim(),
  }));
  const first = (name: string): string | undefined => all.find((header) => header.name === name)?.value;
  // An empty value removes a default header.
  const defaults = [
    { name: 'User-Agent', value: first('User-Agent') ?? userAgent },
    { name: 'Accept', value: first('Accept') === undefined ? '*/*' : '' },
  ].filter(({ value }) => value !== '');
  const dropped = ['Host', 'User-Agent', 'Content-Length', 'Transfer-Encoding', 'Trailer'];
  if (first('Accept') === '') dropped.push('Accept');
  return {
    url: new URL(url),
    target: rest,
    host: first('Host') || authority,
    headers: [...defaults, ...all.filter(({ name }) => !dropped.includes(name))],
  };
}

async function send(request: Request, own: Own, isH2c: boolean): Promise<ProbeResponse> {
  const { protocol } = request.url;
  if (protocol === 'http:' && isH2c) return sendHttp2(await dial(request.url, own), request, own);
  if (protocol === 'http:') return sendHttp1(await dial(request.url, own), request);
  if (protocol !== 'https:') throw new Error(`unsupported protocol scheme "${protocol.slice(0, -1)}"`);
  // Go offers HTTP/1 and HTTP/2 together. HTTP/2 sessions are expensive here, so they are used only if the server
  // requires them.
  let socket: TLSSocket | undefined;
  try {
    socket = await dialTls(request, 'http/1.1', own);
    return await sendHttp1(socket, request);
  } catch (err) {
    const mayNeedHttp2 =
      socket === undefined
        ? errorCode(err)?.endsWith('NO_APPLICATION_PROTOCOL') === true
        : socket.alpnProtocol !== 'http/1.1' && (err instanceof NotHttp1Error || errorCode(err) === 'ECONNRESET');
    const second = mayNeedHttp2 ? await dialTls(request, 'h2', own).catch(() => undefined) : undefined;
    if (second?.alpnProtocol !== 'h2') throw err;
    return sendHttp2(second, request, own);
  }
}

const withoutBrackets = (host: string): string => host.replace(/^\[|\]$/g, '');
const ignore = (): void => undefined;

async function dial(url: URL, own: Own): Promise<Socket> {
  const port = Number(url.port === '' ? (url.protocol === 'https:' ? 443 : 80) : url.port);
  const socket = own(connect({ host: withoutBrackets(url.hostname), port, noDelay: true }).on('error', ignore));
  await once(socket, 'connect');
  return socket;
}

async function dialTls({ url, host }: Request, protocol: string, own: Own): Promise<TLSSocket> {
  const name = withoutBrackets(host.replace(/:\d+$/, ''));
  const options = { ...insecureTlsOptions(), ALPNProtocols: [protocol], ...(isIP(name) === 0 && { servername: name }) };
  const socket = own(connectTls({ ...options, socket: await dial(url, own) }).on('error', ignore));
  await once(socket, 'secureConnect');
  return socket;
}

async function sendHttp1(socket: Socket, { target, host, headers }: Request): Promise<ProbeResponse> {
  const all = [{ name: 'Host', value: host }, ...headers];
  if (!all.some(({ name, value }) => name === 'Connection' && /\bclose\b/i.test(value)))
    all.push({ name: 'Connection', value: 'close' });
  const invalid = all.find(({ value }) => /[^\t\x20-\x7e\x80-\uffff]/.test(value));
  if (invalid !== undefined) throw new Error(`net/http: invalid header field value for "${invalid.name}"`);
  socket.write(`GET ${target} HTTP/1.1\r\n${all.map(({ name, value }) => `${name}: ${value}\r\n`).join('')}\r\n`);
  return readResponse(socket);
}

async function sendHttp2(socket: Socket, { url, target, host, headers }: Request, own: Own): Promise<ProbeResponse> {
  // Few kubelets need this module, so it is loaded on first use.
  const http2 = process.getBuiltinModule('node:http2');
  const session = own(http2.connect(url, { createConnection: () => socket }).on('error', ignore));
  const fields = Object.create(null) as Record<string, string[]>;
  for (const { name, value } of headers) if (name !== 'Connection') (fields[name.toLowerCase()] ??= []).push(value);
  const stream = session.request({ ...fields, ':path': target, ':authority': host });
  const response = await new Promise<Http2.IncomingHttpHeaders>((resolve, reject) => {
    stream.on('response', resolve).on('error', reject);
    stream.on('close', () => reject(new Error('EOF')));
  });
  return {
    status: Number(response[':status']),
    location: response.location,
    body: async () => utf8Of(await new ByteReader(stream).bytes(bodyBytesMax)),
  };
}

/** Converts network errors to upstream's messages. */
export function dialError(
  err: Error,
  target: { readonly hostname: string; readonly port: string; readonly protocol?: string },
): Error {
  const code = 'code' in err ? err.code : undefined;
  // URLs omit the default port of their scheme.
  const port = target.port === '' ? (target.protocol === 'https:' ? '443' : '80') : target.port;
  const address = `dial tcp ${target.hostname}:${port}`;
  if (err.name === 'AbortError' || err.name === 'TimeoutError' || code === 'ABORT_ERR')
    return new Error('context deadline exceeded (Client.Timeout exceeded while awaiting headers)');
  if (code === 'ECONNREFUSED') return new Error(`${address}: connect: connection refused`);
  if (code === 'EHOSTUNREACH') return new Error(`${address}: connect: no route to host`);
  if (code === 'ENETUNREACH') return new Error(`${address}: connect: network is unreachable`);
  if (code === 'ECONNRESET') return new Error(`read tcp ${target.hostname}:${port}: read: connection reset by peer`);
  return err;
}
