/**
 * Leads from a container to its host, wherever the engine runs. A proxy, a mirror or a service on the host's localhost
 * then works in the container as it would on the host, and so do the API servers of the user's other clusters.
 */
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { onAbort } from '../../../base/signals.ts';
import { loopbackAddresses } from '../../network/forwarding/forward-loopback.ts';
import { Multiplexer } from './multiplexer.ts';
import type { Target } from '../../network/forwarding/forward-plan.ts';
import { relayStream, spliceOrDestroy } from './relay.ts';

const restartMs = 1_000;

/** What the container may reach. */
export interface HostOffer {
  /** Ports of the host's loopback interface. */
  readonly ports: readonly number[];
  /** The names of the user's clusters. */
  readonly clusters: readonly string[];
}

/** Opens the stream on which the host sends each offer as a line. The container returns the line once it applies. */
export const offersRequest = 'offers';
/** The name of a cluster follows. */
export const clusterRequestPrefix = 'cluster ';

export interface HostRelayOptions {
  /** Starts `relayToHost` in the container. */
  readonly start: () => Promise<Duplex>;
  readonly connectToCluster?: (name: string) => Promise<Duplex>;
  readonly onApplied?: (offer: HostOffer) => void;
}

/** Runs on the host, and connects the container to what it offers, and to nothing else. */
export class HostRelay {
  readonly #options: HostRelayOptions;
  #offer: HostOffer = { ports: [], clusters: [] };
  #offers: Duplex | undefined;
  #wake: (() => void) | undefined;
  constructor(options: HostRelayOptions) {
    this.#options = options;
  }

  offer(offer: HostOffer): void {
    this.#offer = offer;
    this.#offers?.write(`${JSON.stringify(offer)}\n`);
    this.#wake?.();
  }

  /** The process in the container starts only when there is something to offer. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#offer.ports.length + this.#offer.clusters.length === 0) {
        this.#options.onApplied?.(this.#offer);
        await this.#nextOffer(signal);
        continue;
      }
      // This fails when the container has stopped.
      const link = await this.#options.start().catch(() => undefined);
      if (link !== undefined) {
        const session = new Multiplexer(link, (stream, request) => this.#serve(stream, request));
        await session.closed.finally(onAbort(signal, () => link.destroy()));
      }
      this.#offers = undefined;
      await delay(restartMs, undefined, { signal }).catch(() => undefined);
    }
  }

  async #nextOffer(signal: AbortSignal): Promise<void> {
    const woken = new Promise<void>((resolve) => (this.#wake = resolve));
    await woken.finally(onAbort(signal, () => this.#wake?.()));
  }

  #serve(stream: Duplex, request: string): void {
    if (request === offersRequest) {
      this.#sendOffers(stream);
    } else if (request.startsWith(clusterRequestPrefix)) {
      this.#serveCluster(stream, request.slice(clusterRequestPrefix.length));
    } else {
      // `via` would change the host's routes.
      const isOffered = ({ host, port, via }: Target): boolean =>
        via === undefined && loopbackAddresses.includes(host) && this.#offer.ports.includes(port);
      relayStream(stream, request, isOffered);
    }
  }

  #sendOffers(stream: Duplex): void {
    this.#offers = stream;
    createInterface({ input: stream })
      .on('line', (line) => {
        if (line === JSON.stringify(this.#offer)) this.#options.onApplied?.(this.#offer);
      })
      .on('error', () => undefined);
    this.offer(this.#offer);
  }

  #serveCluster(stream: Duplex, name: string): void {
    const { connectToCluster } = this.#options;
    if (connectToCluster === undefined || !this.#offer.clusters.includes(name)) stream.destroy();
    else spliceOrDestroy(stream, connectToCluster(name));
  }
}
