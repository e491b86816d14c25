import { createServer as createPlain, type Server as NetServer, type Socket } from 'node:net';
import { createServer as createTls, type Server as TlsServer } from 'node:tls';
import { ServerCredentials, type Server } from '@grpc/grpc-js';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { listen, stopListening, trackConnections } from '../../base/http/listen.ts';
import type { Logger } from '../../base/log.ts';
import { connectionLimits, endIfSilent } from '../connection-limits.ts';
import { renewalCheckMs, ServerTls } from '../tls/server-tls.ts';
import type { TlsPolicy } from '../tls/tls-policy.ts';
import { urlAddress } from '../url-address.ts';
import { peerGreeting } from '../wire/definitions.ts';
import type { PeerStreams } from './peer-stream.ts';

/** The limit on logged rejections. */
const loggedRejectionsMax = 64;

export interface PeerPortOptions {
  readonly url: URL;
  readonly tls: TlsPolicy;
  /** Serves gRPC connections. */
  readonly grpc: Server;
  /** Serves connections for Raft messages. */
  readonly streams: PeerStreams;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The port for the other members. With TLS it checks their certificates, and reloads its own when the files change. */
export class PeerPort {
  readonly #options: PeerPortOptions;
  readonly #server: NetServer;
  readonly #endConnections: () => void;
  readonly #rejected = new Set<string>();
  #timer: Timer | undefined;
  constructor(options: PeerPortOptions) {
    this.#options = options;
    const injector = options.grpc.createConnectionInjector(ServerCredentials.createInsecure());
    const take = (socket: Socket): void => {
      socket.setNoDelay(true);
      socket.on('error', () => socket.destroy());
      sniff(
        socket,
        () => options.streams.take(socket),
        () => injector.injectConnection(socket),
      );
    };
    this.#server = options.url.protocol === 'https:' ? this.#tlsServer(take) : createPlain(connectionLimits, take);
    this.#endConnections = trackConnections(this.#server);
  }
  #tlsServer(take: (socket: Socket) => void): NetServer {
    const tls = new ServerTls(this.#options.tls);
    const server = createTls({ ...tls.options(), ...connectionLimits, ALPNProtocols: ['h2'] }, (socket) => {
      tls.verify(
        socket,
        () => take(socket),
        (reason) => this.#reject(socket, reason),
      );
    });
    server.on('tlsClientError', (err, socket) => this.#reject(socket, err.message));
    this.#renewLater(server, tls);
    return server;
  }
  async listen(): Promise<void> {
    await listen(this.#server, urlAddress(this.#options.url));
  }
  async close(): Promise<void> {
    this.#timer?.cancel();
    const closed = stopListening(this.#server);
    this.#endConnections();
    await closed;
  }

  #reject(socket: Socket, reason: string): void {
    const once = `${socket.remoteAddress}/${reason}`;
    if (!this.#rejected.has(once) && this.#rejected.size < loggedRejectionsMax) {
      this.#rejected.add(once);
      this.#options.logger.warn({ address: socket.remoteAddress, reason }, 'rejected peer connection');
    }
    socket.destroy();
  }
  #renewLater(server: TlsServer, tls: ServerTls): void {
    this.#timer = relaxed(this.#options.clock).after(renewalCheckMs, () => {
      this.#renew(server, tls);
      this.#renewLater(server, tls);
    });
  }
  #renew(server: TlsServer, tls: ServerTls): void {
    const { tls: files, logger } = this.#options;
    try {
      if (tls.renew(server)) logger.info({ certificate: files.certFile }, 'reloaded the peer certificate');
    } catch (cause) {
      // The file may be incomplete; the next check reads it again.
      logger.warn(
        { certificate: files.certFile, err: errorMessage(cause) },
        'failed to reload the peer certificate; keeping the previous one',
      );
    }
  }
}

/** Determines the protocol from the first bytes, which the client sends in both protocols. */
function sniff(socket: Socket, raft: () => void, grpc: () => void): void {
  const observed = endIfSilent(socket);
  let received: Buffer = Buffer.alloc(0);
  const take = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk]);
    const length = Math.min(received.length, peerGreeting.length);
    const isRaft = received.subarray(0, length).equals(peerGreeting.subarray(0, length));
    if (isRaft && length < peerGreeting.length) return;
    observed();
    socket.off('data', take);
    socket.pause();
    const rest = isRaft ? received.subarray(length) : received;
    if (rest.length > 0) socket.unshift(rest);
    if (isRaft) {
      raft();
      socket.resume();
    } else {
      // An HTTP/2 session reads the unshifted bytes itself; resuming the socket would lose them.
      grpc();
    }
  };
  socket.on('data', take);
}
