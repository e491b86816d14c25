import { randomBytes } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { closeServer, listen } from '../../../base/http/listen.ts';
import type { Runnable, ServiceDependencies } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import { acceptWebSocket, isWebSocket, offeredProtocols } from '../../../base/http/web-socket.ts';
import { acceptSpdyCommand } from '../../../transport/spdy/accept-spdy-command.ts';
import { failureText, finish, type RemoteStreams, type Streams } from '../../../transport/spdy/remote-streams.ts';
import type { Session } from '../commands.ts';
import { RuntimeError } from '../runtime-error.ts';
import { NamespaceDialer } from './namespace-dialer.ts';
import { forwardPorts, portForwardProtocol } from './port-forward.ts';
import { runSession } from './run-session.ts';
import { acceptWebSocketCommand, webSocketProtocols } from './web-socket-command.ts';
import { forwardWebSocketPorts, webSocketPortProtocols } from './web-socket-ports.ts';

/** The request that a streaming URL stands for. */
export type Ticket =
  | { readonly kind: 'command'; readonly streams: Streams; readonly begin: () => Promise<Session> }
  | {
      readonly kind: 'ports';
      readonly namespace: () => Promise<string>;
      /** The ports of a WebSocket request. SPDY specifies a port with each stream instead. */
      readonly ports: readonly number[];
    };

const ticketMs = 60_000;
const ticketsMax = 1000;
/** Versions 1 to 3 lack exit codes or terminal resizing. Every client since 2016 offers version 4. */
const spdyCommandProtocol = 'v4.channel.k8s.io';

/** Serves exec, attach and port-forward connections. The kubelet proxies its client's request to a single-use URL. */
export class StreamingServer implements Runnable {
  readonly name = 'streaming server';
  readonly #address: string;
  readonly #port: number;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #tickets = new Map<string, { readonly ticket: Ticket; readonly timer: Timer }>();
  #base: string | undefined;
  constructor(address: string, port: number, deps: ServiceDependencies) {
    this.#address = address;
    this.#port = port;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
  }

  /** Returns a single-use URL that expires after one minute. */
  url(ticket: Ticket): string {
    if (this.#base === undefined) throw new RuntimeError('unavailable', 'the streaming server is not listening yet');
    if (this.#tickets.size >= ticketsMax)
      throw new RuntimeError('unavailable', 'too many streaming requests in flight');
    const token = randomBytes(24).toString('base64url');
    const timer = this.#clock.after(ticketMs, () => {
      this.#tickets.delete(token);
    });
    this.#tickets.set(token, { ticket, timer });
    return `${this.#base}/${token}`;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer((_request, response) => {
      response.writeHead(400, { 'content-type': 'text/plain' });
      response.end('this address serves exec, attach and port-forward: an upgrade to SPDY or WebSocket is required\n');
    });
    serveInOrder(server);
    const open = new Set<Duplex>();
    server.on('upgrade', (request, socket: Duplex, head) => {
      open.add(socket);
      socket.on('close', () => open.delete(socket));
      socket.on('error', () => undefined);
      this.#serve(request, socket, head).catch((err: unknown) => {
        this.#logger.warn({ cause: errorMessage(err) }, 'a streaming connection failed');
        socket.destroy();
      });
    });
    await listen(server, { port: this.#port, host: this.#address });
    const { address, port, family } = server.address() as AddressInfo;
    this.#base = `http://${family === 'IPv6' ? `[${address}]` : address}:${port}`;
    await aborted(signal);
    this.#base = undefined;
    for (const { timer } of this.#tickets.values()) timer.cancel();
    this.#tickets.clear();
    for (const socket of open) socket.destroy();
    await closeServer(server);
  }

  async #serve(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const token = (request.url ?? '').slice(1).split('?')[0] ?? '';
    const { ticket, timer } = this.#tickets.get(token) ?? {};
    timer?.cancel();
    this.#tickets.delete(token);
    if (ticket === undefined) {
      refuse(socket, '404 Not Found', 'the streaming URL was already used or has expired');
      return;
    }
    if (ticket.kind === 'ports') {
      const namespace = await ticket.namespace();
      if (namespace === '') refuse(socket, '500 Internal Server Error', 'the pod is not running');
      else if (isWebSocket(request)) {
        const protocol = chooseProtocol(request, socket, webSocketPortProtocols);
        if (protocol === undefined) return;
        const client = await acceptWebSocket(request, socket, head, protocol);
        const dialer = new NamespaceDialer(namespace);
        await forwardWebSocketPorts(client, ticket.ports, dialer);
        dialer.close();
      } else if (acceptSpdy(request, socket, portForwardProtocol)) await forwardPorts(socket, head, namespace);
      return;
    }
    const { streams, begin } = ticket;
    let remote: RemoteStreams;
    if (isWebSocket(request)) {
      const protocol = chooseProtocol(request, socket, webSocketProtocols);
      if (protocol === undefined) return;
      remote = await acceptWebSocketCommand(request, socket, head, protocol, streams);
    } else if (acceptSpdy(request, socket, spdyCommandProtocol))
      remote = await acceptSpdyCommand(socket, head, streams, this.#clock);
    else return;
    let session: Session;
    try {
      session = await begin();
    } catch (err) {
      await finish(remote, failureText(errorMessage(err)));
      return;
    }
    await runSession(session, remote, streams.tty);
  }
}

/** Returns the first protocol that the client offers. Rejects the request if it offers none of them. */
function chooseProtocol(request: IncomingMessage, socket: Duplex, protocols: readonly string[]): string | undefined {
  const offered = offeredProtocols(request);
  const chosen = protocols.find((name) => offered.includes(name));
  if (chosen !== undefined) return chosen;
  refuse(
    socket,
    '403 Forbidden',
    `the client offers ${offered.join(', ')}, the server accepts ${protocols.join(', ')}`,
  );
  return undefined;
}

/** Completes the upgrade, or rejects a client that does not support the protocol. */
function acceptSpdy(request: IncomingMessage, socket: Duplex, protocol: string): boolean {
  const offered = String(request.headers['x-stream-protocol-version'] ?? '')
    .split(',')
    .map((name) => name.trim());
  if ((request.headers.upgrade ?? '').toLowerCase() !== 'spdy/3.1' || !offered.includes(protocol)) {
    refuse(
      socket,
      '403 Forbidden',
      `unable to upgrade: the client offers ${offered.join(', ')}, the server accepts SPDY/3.1 with ${protocol}`,
    );
    return false;
  }
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
  );
  return true;
}

function refuse(socket: Duplex, status: string, text: string): void {
  socket.end(
    `HTTP/1.1 ${status}\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`,
  );
}
