import { request as httpRequest, type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { type Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { verifyingAgent } from '../../pki/verify-peer.ts';
import { CredentialFiles } from '../../client/credentials.ts';
import { KubeconfigError, type ClientConfig } from '../../client/kubeconfig.ts';
import { isTokenProtocol, protocolsOf } from './request-guard.ts';

/** What the cluster gets of a browser's headers. None of them tells who asks: the kubeconfig does. */
const forwardedHeaders = [
  'accept',
  'accept-encoding',
  'content-type',
  'content-length',
  'transfer-encoding',
  'user-agent',
  'if-none-match',
] as const;

/** Headers of an answer that belong to its connection. */
const hopByHopHeaders: ReadonlySet<string> = new Set(['connection', 'keep-alive', 'transfer-encoding', 'upgrade']);

const handshake = ['sec-websocket-key', 'sec-websocket-version', 'sec-websocket-extensions'] as const;

/** Passes requests on to the API server of a kubeconfig, as its user. */
export class ApiProxy {
  readonly #config: ClientConfig;
  readonly #credentials: CredentialFiles;
  #agent: HttpsAgent | undefined;
  #stamp = '';

  /** Throws KubeconfigError if a file with credentials cannot be read. */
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

  /** While the server does not answer, connections end without a word, as its own would. */
  handle(request: IncomingMessage, response: ServerResponse): void {
    const outgoing = this.#open(request, {});
    outgoing.on('response', (upstream) => {
      const headers = Object.entries(upstream.headers).filter(([name]) => !hopByHopHeaders.has(name));
      response.writeHead(upstream.statusCode ?? 502, Object.fromEntries(headers));
      // A watch that has nothing to tell has begun all the same.
      response.flushHeaders();
      pipeline(upstream, response, () => undefined);
    });
    outgoing.on('error', () => response.destroy());
    response.on('close', () => outgoing.destroy());
    pipeline(request, outgoing, () => undefined);
  }

  /** A WebSocket, or another protocol: after the handshake, bytes go both ways as they are. */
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
      // A kubeconfig's server may lie below a path, as behind Rancher.
      path: server.pathname.replace(/\/$/, '') + (request.url ?? '/'),
      headers: {
        ...Object.fromEntries(reuse),
        ...more,
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
      },
    };
    return server.protocol === 'http:' ? httpRequest(options) : httpsRequest({ ...options, agent: this.#tls() });
  }

  /** Connections of replaced certificates are not used again. */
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
