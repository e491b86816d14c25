import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { connect, isIP } from 'node:net';
import type { Clock, Timer } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import { untilAborted } from '../base/signals.ts';
import { connectVerified } from '../base/pki/verify-peer.ts';
import { connectionError } from './client-error.ts';
import type { CredentialFiles } from './credentials.ts';
import { Http1Transport } from './http1-transport.ts';
import { StreamRefused } from './http2-exchange.ts';
import { Http2Session } from './http2-session.ts';
import type { ClientConfig } from './kubeconfig.ts';
import type { Transport, TransportRequest, TransportResponse } from './transport.ts';

const connectTimeoutMs = 10_000;
/** Generous, because abandoning a handshake only doubles the work for an overloaded server. */
const handshakeTimeoutMs = 60_000;
/** How often a refused stream is retried. */
const refusedRetriesMax = 3;

/**
 * TLS to one server: HTTP/2 with all requests and watches on one connection (a second one when it is full), HTTP/1.1 if
 * the server does not offer HTTP/2. A lost connection is reopened by the next request. When certificate files change,
 * new connections replace the old ones immediately.
 */
export class TlsTransport implements Transport {
  readonly #server: URL;
  readonly #config: ClientConfig;
  readonly #credentials: CredentialFiles;
  readonly #clock: Clock;
  #sessions: Http2Session[] = [];
  #opening: Promise<Http2Session | Http1Transport> | undefined;
  /** Set once the server turns out not to support HTTP/2. */
  #fallback: Http1Transport | undefined;
  /** Identifies the credentials of the open connections. When it changes, they are closed. */
  #stamp: string | undefined;
  #closed = false;
  constructor(config: ClientConfig, credentials: CredentialFiles, clock: Clock) {
    this.#server = new URL(config.server);
    this.#config = config;
    this.#credentials = credentials;
    this.#clock = clock;
  }

  async send(request: TransportRequest): Promise<TransportResponse> {
    for (let rejections = 0; ; rejections++) {
      let carrier = await this.#carrier(request.signal);
      // Other requests that waited for the same new connection may have filled it with long-lived watches.
      while (carrier instanceof Http2Session && carrier.isFull) carrier = await this.#carrier(request.signal);
      try {
        return await carrier.send(request);
      } catch (err) {
        if (!(err instanceof StreamRefused)) throw err;
        if (rejections >= refusedRetriesMax) throw connectionError(`${request.method}: ${err.message}`, err);
      }
    }
  }

  close(): void {
    this.#closed = true;
    this.#dropConnections();
  }

  async #carrier(signal: AbortSignal): Promise<Http2Session | Http1Transport> {
    if (this.#closed) throw connectionError('the client is closed');
    signal.throwIfAborted();
    const stamp = this.#credentials.tlsStamp();
    if (this.#stamp !== undefined && this.#stamp !== stamp) this.#dropConnections();
    this.#stamp = stamp;
    if (this.#fallback !== undefined) return this.#fallback;
    const free = this.#sessions.find((session) => session.hasCapacity);
    if (free !== undefined) return free;
    this.#opening ??= this.#open().finally(() => {
      this.#opening = undefined;
    });
    // Other callers keep waiting for the shared connection.
    return untilAborted(this.#opening, signal);
  }

  async #open(): Promise<Http2Session | Http1Transport> {
    const tls = this.#tlsOptions();
    const socket = await dial(this.#server, { ...tls, ALPNProtocols: ['h2', 'http/1.1'] }, this.#clock);
    if (this.#closed) {
      socket.destroy();
      throw connectionError('the client is closed');
    }
    if (socket.alpnProtocol !== 'h2') {
      socket.destroy();
      this.#fallback = new Http1Transport(this.#server, tls);
      return this.#fallback;
    }
    const session: Http2Session = new Http2Session(this.#server.host, socket, this.#clock, () => {
      this.#sessions = this.#sessions.filter((other) => other !== session);
    });
    this.#sessions.push(session);
    return session;
  }

  #tlsOptions(): ConnectionOptions {
    const host = this.#server.hostname.replace(/^\[|\]$/g, '');
    const name = this.#config.serverName ?? (isIP(host) === 0 ? host : undefined);
    return {
      ...this.#credentials.tls(),
      rejectUnauthorized: this.#config.insecureSkipVerify !== true,
      ...(name === undefined ? {} : { servername: name }),
    };
  }

  #dropConnections(): void {
    const sessions = this.#sessions;
    this.#sessions = [];
    for (const session of sessions) session.destroy();
    this.#fallback?.close();
    this.#fallback = undefined;
  }
}

/**
 * Opens the TCP connection first. `tls.connect` parses certificates and keys before it dials, which wastes CPU while
 * the API server is still starting.
 */
function dial(server: URL, options: ConnectionOptions, clock: Clock): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const host = server.hostname.replace(/^\[|\]$/g, '');
    const keepAlive = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 15_000 };
    const plain = connect({ host, port: Number(server.port || 443), ...keepAlive });
    const limit = (ms: number): Timer =>
      clock.after(ms, () => plain.destroy(new Error(`connection timed out after ${ms / 1000} s`)));
    let timer = limit(connectTimeoutMs);
    const fail = (cause: Error): void => {
      timer.cancel();
      reject(connectionError(`cannot connect to ${server.origin}: ${errorMessage(cause)}`, cause));
    };
    plain.once('error', fail);
    plain.once('connect', () => {
      timer.cancel();
      timer = limit(handshakeTimeoutMs);
      const socket = connectVerified({ ...options, host, socket: plain });
      socket.once('error', fail);
      socket.once('close', () => fail(new Error('the connection was closed')));
      socket.once('secureConnect', () => {
        timer.cancel();
        plain.removeListener('error', fail);
        socket.removeListener('error', fail);
        socket.removeAllListeners('close');
        resolve(socket);
      });
    });
  });
}
