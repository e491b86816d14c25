/** The container's end of host-relay.ts. */
import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import type { Logger } from '../../../base/log.ts';
import { forwarderFiles } from '../../model/state/layout.ts';
import { openApiSocket } from '../../network/forwarding/api-socket.ts';
import { LoopbackPorts } from '../../network/forwarding/forward-loopback.ts';
import { openPorts } from '../../network/forwarding/open-ports.ts';
import { clusterRequestPrefix, offersRequest, type HostOffer } from './host-relay.ts';
import type { Multiplexer } from './multiplexer.ts';
import { RelayClient } from './relay.ts';

/** Gives each of the host's clusters a state directory with only its API socket, where the sandbox looks for it. */
class ClusterSockets {
  readonly #directory: string;
  readonly #session: Multiplexer;
  /** Has a function that closes the socket of each cluster. */
  readonly #open = new Map<string, () => Promise<void>>();
  constructor(directory: string, session: Multiplexer) {
    this.#directory = directory;
    this.#session = session;
  }

  async update(clusters: readonly string[]): Promise<void> {
    for (const [name, close] of this.#open) {
      if (clusters.includes(name)) continue;
      this.#open.delete(name);
      await close();
      await rm(path.join(this.#directory, name), { recursive: true, force: true });
    }
    for (const name of clusters.filter((cluster) => !this.#open.has(cluster))) {
      const stateDirectory = path.join(this.#directory, name);
      await mkdir(stateDirectory, { recursive: true });
      const connect = (): Duplex => this.#session.open(clusterRequestPrefix + name);
      this.#open.set(name, await openApiSocket(forwarderFiles.apiSocket.pathIn(stateDirectory), connect));
    }
  }
}

/** Opens what the host offers, and passes its traffic over `link`. Resolves when the link ends. */
export async function relayToHost(link: Duplex, clustersDirectory: string, logger: Logger): Promise<void> {
  const relay = new RelayClient(() => Promise.resolve(link));
  const session = await relay.session();
  const loopbackPorts = new LoopbackPorts({ address: '127.0.0.1', open: openPorts, pass: relay.pass.bind(relay) });
  const clusterSockets = new ClusterSockets(clustersDirectory, session);
  const offers = session.open(offersRequest);
  try {
    for await (const line of createInterface({ input: offers })) {
      const { ports, clusters } = JSON.parse(line) as HostOffer;
      const taken = await loopbackPorts.update(ports);
      if (taken.length > 0) logger.warn({ ports: taken }, 'the port is in use in the container');
      await clusterSockets.update(clusters);
      offers.write(`${line}\n`);
    }
  } catch (err) {
    if (!offers.destroyed) throw err;
  } finally {
    await loopbackPorts.update([]);
    await clusterSockets.update([]);
  }
}
