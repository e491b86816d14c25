import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { DashboardBackend } from '../../../pkg/tools/dashboard/server/dashboard-server.ts';

/** A backend that can go down. It then drops its watches, and answers as a proxy without an upstream does. */
export class SwitchableBackend implements DashboardBackend {
  readonly #inner: DashboardBackend;
  readonly #sockets = new Set<Duplex>();
  #isDown = false;

  constructor(inner: DashboardBackend) {
    this.#inner = inner;
  }

  stop(): void {
    this.#isDown = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  start(): void {
    this.#isDown = false;
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    if (this.#isDown) response.writeHead(502).end('the cluster is stopped');
    else this.#inner.handle(request, response);
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#sockets.add(socket);
    if (this.#isDown) socket.destroy();
    else this.#inner.upgrade(request, socket, head);
  }

  close(): void {
    this.#inner.close();
  }
}
