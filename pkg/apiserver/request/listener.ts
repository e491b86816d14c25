import { listen, trackConnections } from '../../base/http/listen.ts';
import { Histogram, published } from '../../base/metrics/instruments.ts';
import { setMaxListeners } from 'node:events';
import { ServerResponse, type IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { Server as SocketServer, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import type { X509Certificate } from 'node:crypto';
import { TransientMap } from '../../base/collections/transient-map.ts';
import { sleep, SystemClock, type Clock } from '../../base/clock.ts';
import { endInChunks, endStalledClients, httpLimits } from '../../base/http/http-limits.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted, Cancellation } from '../../base/signals.ts';
import { errorMessage } from '../../base/errors.ts';
import { latestResponse, serveInOrder } from '../../base/http/http-order.ts';
import type { Random } from '../../base/random.ts';
import { FrameWriter } from '../../transport/http2/frames.ts';
import { exchangeOn } from '../../transport/http2/http-exchange.ts';
import { ServerConnection } from '../../transport/http2/server-connection.ts';
import { ResponseBufferLimit } from '../../transport/http2/response-buffer-limit.ts';
import type { HttpRequest, HttpResponse } from '../contracts/http.ts';
import type { TlsLimits } from '../../base/crypto/tls-limits.ts';
import type { Incoming } from './incoming.ts';
import { rejectPath } from './reject-path.ts';
import { NamedCertificates, type NamedCertificate } from './tls-options.ts';

const clock = new SystemClock();
const daySeconds = 24 * 3600;
const certificateLeft = published(
  new Histogram(
    'apiserver_client_certificate_expiration_seconds',
    'Remaining lifetime of the certificates of connecting clients.',
    [],
    [0, 1800, 3600, 7200, 21_600, 43_200, ...[1, 2, 4, 7, 30, 90, 180, 365].map((days) => days * daySeconds)],
  ),
);

function certificateOf(socket: TLSSocket): X509Certificate | undefined {
  const certificate = socket.getPeerX509Certificate();
  if (certificate !== undefined) certificateLeft.observe((Date.parse(certificate.validTo) - clock.nowMs()) / 1000);
  return certificate;
}

export interface ListenerOptions {
  readonly address: string;
  /** 0 for any free port. */
  readonly port: number;
  /** A socket that is listening; no new one is opened. */
  readonly socket?: SocketServer;
  /** Whether open connections keep the process alive. Default: true. */
  readonly keepsProcess?: boolean;
  readonly tls: { readonly cert: string; readonly key: string };
  /**
   * Defer loading certificates until the first client connects, which saves 5 ms for an in-process server. An invalid
   * certificate then fails handshakes instead of startup.
   */
  readonly tlsAtFirstClient?: boolean;
  /**
   * The PEM CA certificates that the handshake advertises. A client certificate is requested but never required; the
   * authenticator verifies it.
   */
  readonly clientCas: readonly string[];
  readonly limits?: TlsLimits;
  /** --tls-sni-cert-key */
  readonly named?: readonly NamedCertificate[];
  /**
   * --goaway-chance: the probability that a request makes the server send GOAWAY on its HTTP/2 connection, so that
   * clients spread over the servers.
   */
  readonly goawayChance?: number;
  /** --http2-max-streams-per-connection */
  readonly streamsMax?: number;
  /** --disable-http2-serving */
  readonly http1Only?: boolean;
  /** How long requests in flight may continue after shutdown begins. */
  readonly drainMs?: number;
}

/** The certificates that may change while the server runs. */
export interface ServingCertificates {
  readonly tls: { readonly cert: string; readonly key: string };
  readonly named: readonly NamedCertificate[];
  readonly clientCas: readonly string[];
}

/** The limit of upstream: a long selector is part of the path. */
const headerBytesMax = 1024 * 1024;
/** As upstream's. Clients open another connection for more, and assume this limit until they have received ours. */
const streamsPerConnectionMax = 100;
/** The flow control window: body bytes that a client may send before they are read. */
const bodyWindowBytes = 1024 * 1024;
const drainMsDefault = 10_000;
/**
 * Shared by all requests: each one ends with this error, and capturing a stack per request would dominate the cost of
 * closing it.
 */
const clientGone = new Error('the client disconnected');

/** A response over HTTP/1.1. */
class Http1Response<Request extends IncomingMessage = IncomingMessage> extends ServerResponse<Request> {
  endInChunks(body: Buffer): void {
    endInChunks(this, body);
  }
}

/** Serves HTTPS with HTTP/1.1, HTTP/2 and upgrades on one port. */
export class Listener implements Runnable {
  readonly name = 'https listener';
  readonly #options: ListenerOptions;
  readonly #onRequest: (incoming: Incoming) => Promise<void>;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger; readonly random: Random };
  readonly #named = new NamedCertificates();
  readonly #connections = new Set<ServerConnection>();
  readonly #writer = new FrameWriter();
  readonly #untaken = new ResponseBufferLimit();
  /** On the system's clock, because a virtual one may stand still. */
  readonly #stopping = new AbortController();
  #server: Server | undefined;
  /** With `tlsAtFirstClient`, the certificates to load when the first client connects. */
  #unread: ServingCertificates | undefined;
  #idle: () => void = () => undefined;
  readonly #certificates = new WeakMap<object, X509Certificate | undefined>();
  readonly #open = new TransientMap<number, Cancellation>();
  #lastNumber = 0;
  readonly #listening: Promise<number>;
  #resolveListening: (port: number) => void = () => undefined;
  constructor(
    options: ListenerOptions,
    onRequest: (incoming: Incoming) => Promise<void>,
    deps: { readonly clock: Clock; readonly logger: Logger; readonly random: Random },
  ) {
    this.#options = options;
    this.#onRequest = onRequest;
    this.#deps = deps;
    this.#listening = new Promise((resolve) => {
      this.#resolveListening = resolve;
    });
    setMaxListeners(0, this.#stopping.signal);
    this.#named.replace(options.named ?? [], { ...options.limits, authorities: options.clientCas });
  }

  /** New connections use these; open connections keep theirs. Throws when key and certificate do not match. */
  useCertificates(certificates: ServingCertificates): void {
    const { named, clientCas } = certificates;
    this.#named.replace(named, { ...this.#options.limits, authorities: clientCas });
    if (this.#unread === undefined) this.#server?.setSecureContext(this.#secureOptions(certificates));
    else this.#unread = certificates;
  }

  #secureOptions({ tls, clientCas }: Omit<ServingCertificates, 'named'>): SecureContextOptions {
    const { limits } = this.#options;
    return { cert: tls.cert, key: tls.key, ca: [...clientCas], minVersion: 'TLSv1.2', ...limits };
  }

  /** Resolves to the port once it is bound. */
  listening(): Promise<number> {
    return this.#listening;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = this.#create();
    this.#server = server;
    const endConnections = trackConnections(server);
    const { socket, port, address: host } = this.#options;
    this.#resolveListening((await listen(server, socket ?? { port, host })) || port);
    this.#deps.logger.info({ address: this.#options.address, port: this.#options.port }, 'serving');
    await aborted(signal);
    await this.#drain(server, endConnections);
  }

  #create(): Server {
    const { tlsAtFirstClient = false, http1Only } = this.#options;
    const server = createServer({
      // Without `ca`, Node.js would parse its own 140 root certificates.
      ...(tlsAtFirstClient ? { ca: [] } : this.#secureOptions(this.#options)),
      requestCert: true,
      rejectUnauthorized: false,
      SNICallback: (name, done) => {
        done(null, this.#named.find(name));
      },
      ALPNProtocols: [...(http1Only === true ? [] : ['h2']), 'http/1.1'],
      maxHeaderSize: headerBytesMax,
      ServerResponse: Http1Response,
      ...httpLimits,
    });
    if (tlsAtFirstClient) {
      this.#unread = { ...this.#options, named: [] };
      // Must run before Node's listener, which starts the handshake.
      server.prependOnceListener('connection', () => this.#readCertificates(server));
    }
    // By default, Node silently drops the headers after the first 1,000, such as groups to impersonate.
    server.maxHeadersCount = 0;
    serveInOrder(server);
    endStalledClients(server);
    if (this.#options.keepsProcess === false) server.on('connection', (socket: Socket) => socket.unref());
    // The listeners so far treat every connection as HTTP/1.1.
    const http1Listeners = server.listeners('secureConnection') as ((socket: TLSSocket) => void)[];
    server.removeAllListeners('secureConnection');
    server.on('secureConnection', (socket: TLSSocket) => {
      socket.setNoDelay(true);
      // Read here and not with the first request: by then the socket may be closed.
      this.#certificates.set(socket, certificateOf(socket));
      if (socket.alpnProtocol === 'h2') this.#serveHttp2(socket);
      else for (const listener of http1Listeners) listener.call(server, socket);
    });
    server.on('request', (request, response) => {
      response.on('error', () => undefined);
      request.on('error', () => undefined);
      void this.#take(request, response, request.socket)?.then(() => this.#countResponse(response, request.socket));
    });
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#takeUpgrade(request, socket, head);
    });
    server.on('tlsClientError', (err: Error & { readonly code?: string }, socket: TLSSocket) => {
      this.#deps.logger.debug({ cause: errorMessage(err) }, 'tls handshake failed');
      // Node leaves the socket open in this case, and no response can be sent.
      if (err.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') socket.destroy();
    });
    server.on('clientError', (err: Error & { readonly code?: string }, socket: Duplex) => {
      this.#rejectRest(err, socket);
    });
    return server;
  }

  /**
   * Responds to unparsable data after the preceding requests have completed. For example, Node's client sends a DELETE
   * body without its length, so the body looks like the next request.
   */
  #rejectRest(err: Error & { readonly code?: string }, socket: Duplex): void {
    const response = latestResponse(socket);
    if (response?.req.complete !== true) {
      respondToMalformed(err, socket);
      return;
    }
    // This response closes the connection.
    if (!response.shouldKeepAlive) return;
    response.shouldKeepAlive = false;
    response.on('close', () => respondToMalformed(err, socket));
  }

  /** Without a certificate, handshakes fail until there is a new one. */
  #readCertificates(server: Server): void {
    const unread = this.#unread;
    this.#unread = undefined;
    try {
      if (unread !== undefined) server.setSecureContext(this.#secureOptions(unread));
    } catch (err) {
      this.#deps.logger.error({ cause: errorMessage(err) }, 'the serving certificate cannot be used');
    }
  }

  #serveHttp2(socket: TLSSocket): void {
    const { streamsMax = 0, goawayChance = 0 } = this.#options;
    const connection: ServerConnection = new ServerConnection(socket, {
      clock: this.#deps.clock,
      writer: this.#writer,
      streamsMax: streamsMax === 0 ? streamsPerConnectionMax : streamsMax,
      keepAlive: undefined,
      idleMs: httpLimits.keepAliveTimeout,
      untaken: this.#untaken,
      headerBytesMax,
      bodyWindowBytes,
      open: (stream) => {
        if (goawayChance > 0 && this.#deps.random.next() < goawayChance) connection.leave();
        const { request, response } = exchangeOn(stream, socket);
        void this.#take(request, response, socket);
      },
      closed: () => this.#connections.delete(connection),
    });
    this.#connections.add(connection);
  }

  /**
   * Accounts for response bytes that an HTTP/1.1 client has not read when its request completes. HTTP/2 connections do
   * their own accounting.
   */
  #countResponse(response: ServerResponse, socket: Socket): void {
    if (response.writableFinished || response.destroyed) return;
    const end = socket.bytesWritten - socket.writableLength + Number(response.getHeader('content-length') ?? 0);
    const holder = {
      get queuedBytes(): number {
        return response.writableFinished || response.destroyed ? 0 : Math.max(1, end - socket.bytesWritten);
      },
      drop: () => socket.destroy(),
    };
    response.on('close', () => this.#untaken.release(holder));
    this.#untaken.count(holder, false);
  }

  /** Resolves when the response has been written; the client may not have read it yet. */
  #take(request: HttpRequest, response: HttpResponse, socket: object): Promise<void> | undefined {
    if (rejectPath(request.url, response)) return undefined;
    const { cancellation, close } = this.#opened();
    response.on('close', close);
    return this.#run({
      request,
      response,
      certificate: this.#certificates.get(socket),
      cancellation,
      stopping: this.#stopping.signal,
    });
  }

  #takeUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { cancellation, close } = this.#opened();
    socket.on('error', () => undefined);
    socket.on('close', close);
    void this.#run({
      request,
      upgrade: { socket, head },
      certificate: this.#certificates.get(request.socket),
      cancellation,
      stopping: this.#stopping.signal,
    });
  }

  #opened(): { readonly cancellation: Cancellation; readonly close: () => void } {
    const cancellation = new Cancellation();
    const number = ++this.#lastNumber;
    this.#open.set(number, cancellation);
    const close = (): void => {
      this.#open.delete(number);
      cancellation.abort(clientGone);
      if (this.#open.size === 0) this.#idle();
    };
    return { cancellation, close };
  }

  #run(incoming: Incoming): Promise<void> {
    return this.#onRequest(incoming).catch((err: unknown) => {
      this.#deps.logger.error({ err }, 'request ended without a response');
      incoming.response?.destroy();
      incoming.upgrade?.socket.destroy();
    });
  }

  /**
   * Stops accepting connections, ends watches and streams, and lets the other requests in flight finish within
   * `drainMs`.
   */
  async #drain(server: Server, endConnections: () => void): Promise<void> {
    const closed = new Promise<void>((resolve) => {
      server.close(() => resolve());
    });
    this.#stopping.abort(new Error('the server is shutting down'));
    for (const connection of this.#connections) connection.leave();
    const link = new AbortController();
    const idle = new Promise<void>((resolve) => {
      this.#idle = resolve;
    });
    if (this.#open.size > 0)
      await Promise.race([
        idle,
        sleep(this.#deps.clock, this.#options.drainMs ?? drainMsDefault, { signal: link.signal }).catch(
          () => undefined,
        ),
      ]);
    link.abort();
    for (const cancellation of this.#open.values()) cancellation.abort(new Error('the server is shutting down'));
    endConnections();
    await closed;
  }
}

/** Responds to malformed HTTP and unknown methods, which never reach the pipeline. */
function respondToMalformed(err: Error & { readonly code?: string }, socket: Duplex): void {
  if (socket.destroyed || !socket.writable) return;
  if (err.code !== 'HPE_INVALID_METHOD') {
    const rejection = err.code === 'HPE_HEADER_OVERFLOW' ? '431 Request Header Fields Too Large' : '400 Bad Request';
    socket.end(
      `HTTP/1.1 ${rejection}\r\ncontent-type: text/plain; charset=utf-8\r\nconnection: close\r\n\r\n${rejection}`,
    );
    return;
  }
  const body = `${JSON.stringify({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message: 'the server does not allow this method on the requested resource', reason: 'MethodNotAllowed', details: {}, code: 405 })}\n`;
  socket.end(
    `HTTP/1.1 405 Method Not Allowed\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`,
  );
}
