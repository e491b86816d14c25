import { Server, type Socket } from 'node:net';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import { clusterOfHostname, isInternalHostname } from '../../model/contracts/internal-server.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import { listLinkedClusters } from '../../model/state/linked-clusters.ts';
import { connectToApiSocket } from '../forwarding/api-socket.ts';
import { relayConnections } from '../forwarding/forward.ts';
import type { SandboxSockets } from './sandbox-sockets.ts';
import type { LocalAnswer } from './local-answer.ts';

/** The addresses are link-local, so they hide no network of the host or the cluster. */
const addressPrefix = '169.254.54.';
const linksMax = 254;

export interface LinkDirectories {
  /** That of the sandbox's own cluster, whose record names the links. */
  readonly stateDirectory: string;
  /** Holds the state directories of the user's named clusters. */
  readonly clustersDirectory: string;
}

interface Link {
  readonly address: string;
  readonly server: Promise<Server>;
}

/**
 * Leads from a sandbox to the API servers of the user's clusters. A cluster gets an address in the sandbox when its
 * name is first looked up. Connections go to the socket in its state directory, and never to a port of the host, which
 * another program may have taken while the cluster is stopped.
 */
export class ClusterLinks {
  readonly #directories: LinkDirectories;
  readonly #sockets: SandboxSockets;
  readonly #logger: Logger;
  /** By the name of the cluster. The one that was looked up last comes last. */
  readonly #links = new Map<string, Link>();

  constructor(directories: LinkDirectories, sockets: SandboxSockets, logger: Logger) {
    this.#directories = directories;
    this.#sockets = sockets;
    this.#logger = logger;
  }

  /** Returns undefined for a name that is left to the host's name servers. */
  async lookUp(hostname: string): Promise<LocalAnswer | undefined> {
    const cluster = await clusterOfHostname(hostname, () => this.#listLinked());
    if (cluster === undefined) return isInternalHostname(hostname) ? { error: 'NXDOMAIN' } : undefined;
    const link = this.#links.get(cluster) ?? this.#open(cluster);
    this.#links.delete(cluster);
    this.#links.set(cluster, link);
    try {
      await link.server;
      return { address: link.address };
    } catch (err) {
      if (this.#links.get(cluster) === link) this.#links.delete(cluster);
      this.#logger.warn({ cluster, cause: errorMessage(err) }, 'cannot open the link to a cluster');
      return { error: 'SERVFAIL' };
    }
  }

  #listLinked(): Promise<readonly string[]> {
    return listLinkedClusters(this.#directories.stateDirectory, this.#directories.clustersDirectory);
  }

  /** A pod can remember the address of a link that the user has removed. */
  async #connect(cluster: string): Promise<Socket> {
    if (!(await this.#listLinked()).includes(cluster)) throw new Error(`there is no link to ${cluster}`);
    return connectToApiSocket(path.join(this.#directories.clustersDirectory, cluster));
  }

  #open(cluster: string): Link {
    const address = this.#takeAddress();
    const listen = async (): Promise<Server> => {
      await this.#sockets.addAddress(address);
      const [listener] = await this.#sockets.open([{ protocol: 'TCP', address, candidates: [apiPort] }]);
      if (!(listener?.server instanceof Server)) throw new Error(`cannot listen on ${address}:${apiPort}`);
      relayConnections(listener.server, () => this.#connect(cluster));
      return listener.server;
    };
    return { address, server: listen() };
  }

  /** A cluster can outlive any number of temporary ones, so the link that was looked up longest ago makes room. */
  #takeAddress(): string {
    const [oldest] = this.#links;
    if (oldest === undefined || this.#links.size < linksMax) return this.#unusedAddress();
    const [cluster, link] = oldest;
    this.#links.delete(cluster);
    closeLink(link);
    return link.address;
  }

  #unusedAddress(): string {
    const used = new Set([...this.#links.values()].map(({ address }) => address));
    let number = 1;
    while (used.has(`${addressPrefix}${number}`)) number++;
    return `${addressPrefix}${number}`;
  }

  close(): void {
    this.#links.forEach(closeLink);
    this.#links.clear();
  }
}

function closeLink({ server }: Link): void {
  server.then((listening) => listening.close()).catch(() => undefined);
}
