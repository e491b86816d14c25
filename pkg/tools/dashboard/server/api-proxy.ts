import { request as httpRequest, type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { type Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream';
import type { Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { verifyingAgent } from '../../../base/pki/verify-peer.ts';
import { CredentialFiles } from '../../../client/credentials.ts';
import { KubeconfigError, type ClientConfig } from '../../../client/kubeconfig.ts';
import { isTokenProtocol, protocolsOf } from './request-guard.ts';

/** The request headers that are forwarded. None of them carries an identity: that comes from the kubeconfig. */
const forwardedHeaders = [
  'accept',
  'accept-encoding',
  'content-type',
  'content-length',
  'transfer-encoding',
  'user-agent',
  'if-none-match',
] as const;

const hopByHopHeaders: ReadonlySet<string> = new Set(['connection', 'keep-alive', 'transfer-encoding', 'upgrade']);

const handshake = ['sec-websocket-key', 'sec-websocket-version', 'sec-websocket-extensions'] as const;

/** Proxies requests to an API server with the credentials of a kubeconfig. */
export class ApiProxy {
  readonly #config: ClientConfig;
  readonly #credentials: CredentialFiles;
  #agent: HttpsAgent | undefined;
  #stamp = '';

  /** Throws KubeconfigError if a credential file cannot be read. */
  constructor(config: ClientConfig, clock: Clock) {
    this.#config = config;
    this.#credentials = new CredentialFiles(config, clock);
    try {
      this.#credentials.token();
      this.#credentials.tls();
    } catch (cause) {
      throw new KubeconfigError('unreadable', errorMessage(cause), { cause });
    }
  }

  /** If the API server is unreachable, the connection is closed without a response, as a direct one would be. */
  handle(request: IncomingMessage, response: ServerResponse): void {
    const outgoing = this.#open(request, {});
    outgoing.on('response', (upstream) => {
      const headers = Object.entries(upstream.headers).filter(([name]) => !hopByHopHeaders.has(name));
      response.writeHead(upstream.statusCode ?? 502, Object.fromEntries(headers));
      // Send the headers now, so that a watch without events is still established.
      response.flushHeaders();
      pipeline(upstream, response, () => undefined);
    });
    outgoing.on('error', () => response.destroy());
    response.on('close', () => outgoing.destroy());
    pipeline(request, outgoing, () => undefined);
  }

  /** Proxies a WebSocket or another upgraded protocol. After the handshake, bytes are copied unchanged. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const protocols = protocolsOf(request.headers).filter((name) => !isTokenProtocol(name));
    const own = handshake.flatMap((name) => {
      const value = request.headers[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    const outgoing = this.#open(request, {
      connection: 'Upgrade',
      upgrade: request.headers.upgrade ?? '',
      ...Object.fromEntries(own),
      ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join(', ') }),
    });
    const writeHead = ({ statusCode = 502, statusMessage = '', rawHeaders }: IncomingMessage): void => {
      const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? `${name}: ${rawHeaders[at + 1] ?? ''}` : []));
      socket.write([`HTTP/1.1 ${statusCode} ${statusMessage}`, ...lines, '', ''].join('\r\n'));
    };
    outgoing.on('upgrade', (upstream, cluster, first) => {
      writeHead(upstream);
      if (head.length > 0) cluster.write(head);
      if (first.length > 0) socket.write(first);
      pipeline(socket, cluster, socket, () => undefined);
    });
    outgoing.on('response', (upstream) => {
      socket.end(`HTTP/1.1 ${upstream.statusCode ?? 502} ${upstream.statusMessage ?? ''}\r\nconnection: close\r\n\r\n`);
      upstream.resume();
    });
    outgoing.on('error', () => socket.destroy());
    socket.on('error', () => outgoing.destroy());
    socket.on('close', () => outgoing.destroy());
    outgoing.end();
  }

  close(): void {
    this.#agent?.destroy();
  }

  #open(request: IncomingMessage, more: Readonly<Record<string, string>>): ClientRequest {
    const server = new URL(this.#config.server);
    const token = this.#credentials.token();
    const reuse = forwardedHeaders.flatMap((name) => {
      const value = request.headers[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    const options = {
      hostname: server.hostname.replace(/^\[|\]$/g, ''),
      port: server.port,
      method: request.method ?? 'GET',
      // The server URL may have a path prefix, for example behind Rancher.
      path: server.pathname.replace(/\/$/, '') + (request.url ?? '/'),
      headers: {
        ...Object.fromEntries(reuse),
        ...more,
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
      },
    };
    return server.protocol === 'http:' ? httpRequest(options) : httpsRequest({ ...options, agent: this.#tls() });
  }

  /** Creates a new agent when the certificates change, so that old connections are not reused. */
  #tls(): HttpsAgent {
    const stamp = this.#credentials.tlsStamp();
    if (this.#agent !== undefined && stamp === this.#stamp) return this.#agent;
    const { serverName, insecureSkipVerify } = this.#config;
    this.#stamp = stamp;
    this.#agent = verifyingAgent({
      keepAlive: true,
      ...this.#credentials.tls(),
      ...(serverName !== undefined && { servername: serverName }),
      ...(insecureSkipVerify === true && { rejectUnauthorized: false }),
    });
    return this.#agent;
  }
}
