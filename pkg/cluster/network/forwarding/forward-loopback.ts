import { Server, type Socket } from 'node:net';
import type { HostListener, OpenPorts, PortRequest } from './forward-listen.ts';
import type { Target } from './forward-plan.ts';
import { forwardTraffic } from './forward.ts';

/** A server that listens on "localhost" may have bound either address. */
export const loopbackAddresses = ['127.0.0.1', '::1'];

/** Returns the sockets to open at `address`, which nodes know as the host's, for ports of the host's loopback. */
export function loopbackRequests(ports: readonly number[], address: string): readonly PortRequest[] {
  return ports.flatMap((port) =>
    (['TCP', 'UDP'] as const).map((protocol) => ({ protocol, address, candidates: [port] })),
  );
}

export interface LoopbackPortsOptions {
  /** The address at which the ports are opened. */
  readonly address: string;
  readonly open: OpenPorts;
  /** Overrides how traffic is forwarded, for a process that is not on the host's network. */
  readonly pass?: typeof forwardTraffic;
}

const idOf = ({ protocol, candidates: [port] }: PortRequest): string => `${port}/${protocol}`;

/** Forwards a changing set of ports to the same ports of the host's loopback interface. */
export class LoopbackPorts {
  readonly #options: LoopbackPortsOptions;
  /** Has a function that closes each open port. */
  readonly #open = new Map<string, () => void>();
  constructor(options: LoopbackPortsOptions) {
    this.#options = options;
  }

  /**
   * Opens these ports, and closes all others with their connections. Returns PORT/PROTOCOL for each that is taken.
   * Calls must not overlap.
   */
  async update(ports: readonly number[]): Promise<readonly string[]> {
    const wanted = loopbackRequests(ports, this.#options.address);
    for (const [id, close] of this.#open) {
      if (wanted.some((request) => idOf(request) === id)) continue;
      close();
      this.#open.delete(id);
    }
    const missing = wanted.filter((request) => !this.#open.has(idOf(request)));
    const listeners = missing.length === 0 ? [] : await this.#options.open(missing);
    for (const [index, request] of missing.entries()) {
      const listener = listeners[index];
      if (listener !== undefined) this.#open.set(idOf(request), this.#forward(listener));
    }
    return missing.map(idOf).filter((id) => !this.#open.has(id));
  }

  #forward({ server, port }: HostListener): () => void {
    const { pass = forwardTraffic } = this.#options;
    const targets: readonly Target[] = loopbackAddresses.map((host) => ({ host, port }));
    const clients = new Set<Socket>();
    if (server instanceof Server) {
      server.on('connection', (client) => clients.add(client.once('close', () => clients.delete(client))));
    }
    pass(server, () => targets);
    return () => {
      server.close();
      for (const client of clients) client.destroy();
    };
  }
}
