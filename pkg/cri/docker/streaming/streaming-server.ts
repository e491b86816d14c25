import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Clock, Timer } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { closeServer, listen } from '../../../base/http/listen.ts';
import type { Runnable, ServiceDependencies } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';
import { acceptCommand } from '../../../transport/streaming/accept-command.ts';
import { acceptPorts } from '../../../transport/streaming/accept-ports.ts';
import { refuseUpgrade, type UpgradeRequest } from '../../../transport/streaming/handshake.ts';
import { failureStatus, finish, type Streams } from '../../../transport/streaming/remote-streams.ts';
import type { Session } from '../commands.ts';
import { RuntimeError } from '../runtime-error.ts';
import { NamespaceDialer } from './namespace-dialer.ts';
import { forward } from './port-forward.ts';
import { runSession } from './run-session.ts';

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
      this.#serve({ request, socket, head }).catch((err: unknown) => {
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

  async #serve(upgrade: UpgradeRequest): Promise<void> {
    const token = (upgrade.request.url ?? '').slice(1).split('?')[0] ?? '';
    const { ticket, timer } = this.#tickets.get(token) ?? {};
    timer?.cancel();
    this.#tickets.delete(token);
    if (ticket === undefined) {
      refuseUpgrade(upgrade.socket, 404, 'the streaming URL was already used or has expired');
      return;
    }
    if (ticket.kind === 'ports') {
      await forwardPorts(upgrade, ticket.ports, await ticket.namespace());
      return;
    }
    const { streams, begin } = ticket;
    const remote = await acceptCommand(upgrade, streams, this.#clock);
    if (remote === undefined) return;
    let session: Session;
    try {
      session = await begin();
    } catch (err) {
      await finish(remote, failureStatus(errorMessage(err)));
      return;
    }
    await runSession(session, remote, streams.tty, this.#clock);
  }
}

async function forwardPorts(upgrade: UpgradeRequest, ports: readonly number[], namespace: string): Promise<void> {
  if (namespace === '') {
    refuseUpgrade(upgrade.socket, 500, 'the pod is not running');
    return;
  }
  const dialer = new NamespaceDialer(namespace);
  try {
    await acceptPorts(upgrade, ports, (port, data, error) => forward(dialer, port, data, error));
  } finally {
    dialer.close();
  }
}
