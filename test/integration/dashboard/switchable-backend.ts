import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { DashboardBackend } from '../../../pkg/tools/dashboard/server/dashboard-server.ts';

/** A backend that can go down, which drops its watches. */
export class SwitchableBackend implements DashboardBackend {
  #inner: DashboardBackend;
  readonly #sockets = new Set<Duplex>();
  readonly #heldRequests: (() => void)[] = [];
  #state: 'up' | 'refusing' | 'holding' = 'up';

  constructor(inner: DashboardBackend) {
    this.#inner = inner;
  }

  /** Until `start`, answers as a proxy without an upstream does, or lets the requests wait. */
  stop(state: 'refusing' | 'holding' = 'refusing'): void {
    this.#state = state;
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Serves requests again, optionally from a restarted server. */
  start(inner = this.#inner): void {
    if (inner !== this.#inner) this.#inner.close();
    this.#inner = inner;
    this.#state = 'up';
    for (const resume of this.#heldRequests.splice(0)) resume();
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    if (this.#state === 'holding') this.#heldRequests.push(() => this.handle(request, response));
    else if (this.#state === 'refusing') response.writeHead(502).end('the cluster is stopped');
    else this.#inner.handle(request, response);
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#sockets.add(socket);
    if (this.#state === 'holding') this.#heldRequests.push(() => this.upgrade(request, socket, head));
    else if (this.#state === 'refusing') socket.destroy();
    else this.#inner.upgrade(request, socket, head);
  }

  close(): void {
    this.#inner.close();
  }
}
