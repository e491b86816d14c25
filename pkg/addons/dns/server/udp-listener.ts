import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Responder } from './responder.ts';

export interface ListenAddress {
  readonly address: string;
  readonly port: number;
}

/**
 * Skips the DNS lookup that Node does before each send, which costs a turn of the event loop: the host is always an IP
 * address here.
 */
const noLookup = (host: string, _options: unknown, done: (err: null, address: string, family: number) => void): void =>
  done(null, host, host.includes(':') ? 6 : 4);

/** A UDP listener. `responder` may be replaced at any time, so that a reload does not close the socket. */
export class UdpListener {
  responder: Responder;
  readonly #at: ListenAddress;
  #socket: Socket | undefined;
  constructor(at: ListenAddress, responder: Responder) {
    this.#at = at;
    this.responder = responder;
  }

  async open(): Promise<void> {
    const ipv6 = this.#at.address.includes(':');
    const socket = createSocket({ type: ipv6 ? 'udp6' : 'udp4', ipv6Only: ipv6, lookup: noLookup as never });
    const listening = once(socket, 'listening');
    socket.bind(this.#at.port, this.#at.address);
    await listening;
    // Errors are ignored: they report clients that are no longer reachable.
    socket.on('error', () => undefined);
    socket.on('message', (message, { address, port }) => {
      this.responder.respond(message, 'udp', address, (response) => {
        if (this.#socket !== undefined) socket.send(response, port, address);
      });
    });
    this.#socket = socket;
  }

  async close(): Promise<void> {
    const socket = this.#socket;
    this.#socket = undefined;
    if (socket !== undefined)
      await new Promise<void>((resolve) => {
        socket.close(() => resolve());
      });
  }
}
