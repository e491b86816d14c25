import { readFileSync } from 'node:fs';
import { connect as dialPlain, createServer as createPlain, type Server as NetServer, type Socket } from 'node:net';
import {
  createSecureContext,
  createServer as createTls,
  type SecureContext,
  type Server as TlsServer,
  type TLSSocket,
} from 'node:tls';
import { credentials, ServerCredentials, type ChannelCredentials, type Server } from '@grpc/grpc-js';
import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { listen, stopListening, trackConnections } from '../../base/http/listen.ts';
import type { Logger } from '../../base/log.ts';
import type { PeerCertRule } from '../cluster-config.ts';
import type { TlsFiles } from '../config.ts';
import { connectionLimits, endIfSilent } from '../connection-limits.ts';
import { contextOf, renewalCheckMs, ServerTls, stampOf } from '../server-tls.ts';
import { urlAddress } from '../url-address.ts';
import { peerGreeting } from '../wire/definitions.ts';
import type { PeerStreams } from './peer-stream.ts';
import { verifyingCredentials } from '../../pki/grpc-credentials.ts';
import { allowedHostError, connectVerified, peerCertificate } from '../../pki/verify-peer.ts';

/** The limit on logged rejections. */
const loggedRejectionsMax = 64;

export interface PeerPortOptions {
  readonly url: URL;
  readonly tls: TlsFiles;
  readonly rule: PeerCertRule | undefined;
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
      const wrong = tls.rejectionReason(socket) ?? this.#rejection(socket);
      if (wrong === undefined) take(socket);
      else this.#reject(socket, wrong);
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

  #rejection(socket: TLSSocket): string | undefined {
    const { rule } = this.#options;
    if (rule === undefined) return undefined;
    const certificate = peerCertificate(socket);
    const commonName = certificate && attempt(() => certificateUser(certificate).name);
    if (rule.commonNames.length > 0 && !rule.commonNames.some((name) => name === commonName))
      return `the certificate's common name "${commonName}" is not one of --peer-cert-allowed-cn`;
    return allowedHostError(socket, rule.hostnames, '--peer-cert-allowed-hostname');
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

/** Returns the credentials for gRPC calls to another member. Reads the certificate files and throws when that fails. */
export function peerCredentials(url: string, files: TlsFiles): ChannelCredentials {
  if (!url.startsWith('https:')) return credentials.createInsecure();
  const pem = (file: string | undefined): Buffer | undefined => (file === undefined ? undefined : readFileSync(file));
  const tls = { ca: pem(files.trustedCaFile), key: pem(files.keyFile), cert: pem(files.certFile) };
  return verifyingCredentials(new URL(url).hostname.replace(/^\[|\]$/g, ''), tls);
}
/**
 * Opens a connection for Raft messages. Throws when the certificate files cannot be read; later errors are events of
 * the socket.
 */
export function dialPeer(url: string, files: TlsFiles): Socket {
  const parsed = new URL(url);
  const address = urlAddress(parsed);
  if (parsed.protocol !== 'https:') return dialPlain(address);
  return connectVerified({ ...address, secureContext: dialContext(files), ca: contextOf(files).ca });
}

/** Cached, because a secure context costs as much as the rest of a connection. */
const lastContext: { stamp?: string; context?: SecureContext } = {};

function dialContext(files: TlsFiles): SecureContext {
  const stamp = [files.certFile, files.keyFile, files.trustedCaFile, stampOf(files)].join();
  const { context } = lastContext;
  if (context !== undefined && lastContext.stamp === stamp) return context;
  const pem = (name: 'ca' | 'cert' | 'key', file: string | undefined): object =>
    file === undefined ? {} : { [name]: readFileSync(file) };
  const options = {
    ...pem('ca', files.trustedCaFile),
    ...pem('cert', files.certFile),
    ...pem('key', files.keyFile),
    minVersion: 'TLSv1.2',
  } as const;
  lastContext.stamp = stamp;
  return (lastContext.context = createSecureContext(options));
}
