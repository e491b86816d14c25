import { createServer as createHttp, type RequestListener, type Server as HttpServer } from 'node:http';
import { createServer as createPlain, type Server as NetServer, type Socket } from 'node:net';
import { createServer as createTls, type Server as TlsServer, type TLSSocket } from 'node:tls';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { endStalledClients, httpLimits } from '../../base/http/http-limits.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { listen, stopListening, trackConnections } from '../../base/http/listen.ts';
import type { Logger } from '../../base/log.ts';
import type { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { connectionLimits, endIfSilent } from '../connection-limits.ts';
import { renewalCheckMs, type ServerTls } from '../tls/server-tls.ts';
import type { RpcCounters } from './rpc-counters.ts';

/** The first bytes of every HTTP/2 connection, and so of gRPC; HTTP/1.1 never begins with them. */
const http2Preface = 'PRI ';
/** The first byte of every TLS connection. */
const tlsHandshakeRecord = 0x16;

export interface PortAddress {
  readonly host: string;
  readonly port: number;
}

export interface ClientPortOptions {
  readonly address: PortAddress;
  readonly tls?: ServerTls;
  /** Also serves clients without TLS. */
  readonly isTlsOptional?: boolean;
  /** Absent on ports without gRPC. */
  readonly grpc?: GrpcServer;
  readonly http: RequestListener;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly counters: RpcCounters;
}

/**
 * A port that serves both gRPC and HTTP/1.1. With TLS the protocol is negotiated (ALPN), without TLS the first bytes
 * identify it.
 */
export class ClientPort {
  readonly #options: ClientPortOptions;
  readonly #http: HttpServer;
  readonly #server: NetServer;
  readonly #endConnections: () => void;
  #timer: Timer | undefined;
  #closed: Promise<void> | undefined;
  constructor(options: ClientPortOptions) {
    this.#options = options;
    // A gateway watch may keep its request open for days.
    this.#http = createHttp({ ...httpLimits, requestTimeout: 0 }, options.http);
    serveInOrder(this.#http);
    endStalledClients(this.#http);
    // Node checks header timeouts only on listening servers, and this one receives its connections from `#server`.
    this.#http.emit('listening');
    const tlsServer = options.tls && this.#tlsServer(options.tls);
    this.#server =
      tlsServer === undefined || options.isTlsOptional === true
        ? createPlain(connectionLimits, (socket) => this.#sniff(socket, tlsServer))
        : tlsServer;
    this.#endConnections = trackConnections(this.#server);
  }
  #tlsServer(tls: ServerTls): NetServer {
    const options = this.#options;
    const server = createTls(
      {
        ...tls.options(),
        ...connectionLimits,
        ALPNCallback: ({ protocols }) => choose(protocols, options.grpc !== undefined),
      },
      (socket) =>
        tls.verify(
          socket,
          () => this.#negotiated(socket),
          (reason) => this.#reject(socket, reason),
        ),
    );
    server.on('tlsClientError', (err: Error & { readonly code?: string }, socket) => {
      options.logger.debug({ address: socket.remoteAddress, err: err.message }, 'client TLS handshake failed');
      // Node does not close the socket after a handshake timeout.
      if (err.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') socket.destroy();
    });
    this.#renewLater(server, tls);
    return server;
  }
  /** Resolves with the port that was bound. */
  listen(): Promise<number> {
    const { host, port } = this.#options.address;

    return listen(this.#server, { host, port });
  }
  /** Stops accepting connections; existing ones continue. */
  stopListening(): void {
    this.#closed ??= stopListening(this.#server);
  }
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.stopListening();
    this.#endConnections();
    this.#http.close();
    await this.#closed;
  }
  #track(socket: Socket): void {
    socket.setNoDelay(true);
    this.#options.counters.sockets.add(socket);
    socket.on('close', () => {
      this.#options.counters.sockets.delete(socket);
      this.#options.counters.receivedBytes += socket.bytesRead;
      this.#options.counters.sentBytes += socket.bytesWritten;
    });
    socket.on('error', () => socket.destroy());
  }
  #renewLater(server: TlsServer, tls: ServerTls): void {
    const { clock, logger } = this.#options;
    this.#timer = relaxed(clock).after(renewalCheckMs, () => {
      this.#renewLater(server, tls);
      try {
        if (tls.renew(server)) logger.info({ port: this.#options.address.port }, 'reloaded the server certificate');
      } catch (cause) {
        logger.warn({ err: errorMessage(cause) }, 'failed to reload the server certificate; keeping the previous one');
      }
    });
  }
  #reject(socket: TLSSocket, reason: string): void {
    this.#options.logger.warn({ address: socket.remoteAddress, reason }, 'rejected client connection');
    socket.destroy();
  }
  #negotiated(socket: TLSSocket): void {
    this.#track(socket);
    if (socket.alpnProtocol === 'h2' && this.#options.grpc !== undefined) this.#options.grpc.serve(socket);
    else this.#http.emit('connection', socket);
  }
  #sniff(socket: Socket, tlsServer: NetServer | undefined): void {
    socket.on('error', () => socket.destroy());
    const received = endIfSilent(socket);
    socket.once('data', (chunk: Buffer) => {
      received();
      socket.pause();
      socket.unshift(chunk);
      if (tlsServer !== undefined && chunk[0] === tlsHandshakeRecord) {
        tlsServer.emit('connection', socket);
        return;
      }
      this.#track(socket);
      if (this.#options.grpc !== undefined && chunk.toString('latin1', 0, http2Preface.length) === http2Preface)
        this.#options.grpc.serve(socket);
      else this.#http.emit('connection', socket);
      socket.resume();
    });
  }
}

/** Prefers HTTP/1.1 when a client offers both, because gRPC clients offer only HTTP/2. */
function choose(protocols: readonly string[], grpc: boolean): string | undefined {
  return ['http/1.1', ...(grpc ? ['h2'] : [])].find((protocol) => protocols.includes(protocol));
}
