/** An engine cannot publish more ports of a running container, so this process opens them, and relays their traffic. */
import { type AddressInfo, Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { keyOf } from '../../client/resource.ts';
import { endpointSlices, services } from '../../client/resources.ts';
import { RelayClient } from '../../cluster/drivers/docker/relay.ts';
import type { RequestedPort } from '../../cluster/model/contracts/node.ts';
import { type HostListener, openPort } from '../../cluster/network/forwarding/forward-listen.ts';
import { forwardToOrigin } from '../../cluster/network/forwarding/forward-origin.ts';
import type { Target } from '../../cluster/network/forwarding/forward-plan.ts';
import { inBalancedOrder, portEndpoints } from '../../cluster/network/forwarding/pod-targets.ts';
import type { PublishedAddress } from '../../cluster/operations/service-url.ts';
import type { Service, ServicePort } from '../../generated/types/core-v1.ts';

type Client = Pick<ApiClient, 'get' | 'list' | 'close'>;

interface RelayedContainer {
  /** Starts `coxswain internal relay` in the container. */
  readonly startRelay: () => Promise<Duplex>;
  readonly connectClient: () => Client;
}

/** An open client keeps the process alive, so only connections in close succession share one. */
const clientIdleMs = 500;

/** The ports stay the same until `close`, and do not keep the process alive. */
export class RelayedPorts {
  readonly #container: RelayedContainer;
  readonly #relay: RelayClient;
  readonly #random = new SystemRandom();
  readonly #servers = new Map<string, Promise<HostListener['server']>>();
  #client: Client | undefined;
  #clientUsers = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  constructor(container: RelayedContainer) {
    this.#container = container;
    this.#relay = new RelayClient(container.startRelay);
  }

  /** Returns the port of 127.0.0.1 that leads to the pods of a Service. `RequestedPort` describes `origin`. */
  async publish(service: Service, port: ServicePort, origin?: string): Promise<PublishedAddress> {
    const key = `${keyOf(service)} ${port.port}/${port.protocol} ${origin}`;
    const server = await this.#servers.getOrInsertComputed(key, () => this.#open(service, port, origin));
    return { host: '127.0.0.1', hostPort: (server.address() as AddressInfo).port };
  }

  async close(): Promise<void> {
    const servers = [...this.#servers.values()];
    this.#servers.clear();
    this.#relay.close();
    this.#closeClient();
    for (const result of await Promise.allSettled(servers)) {
      if (result.status === 'fulfilled') result.value.close();
    }
  }

  async #open(service: Service, port: ServicePort, origin: string | undefined): Promise<HostListener['server']> {
    const protocol = port.protocol === 'UDP' ? 'UDP' : 'TCP';
    const server = (await openPort(protocol, 0)).unref();
    if (server instanceof Server) server.on('connection', (client) => client.unref());
    const targets = (): Promise<readonly Target[]> => this.#readTargets(service, { servicePort: port.port, protocol });
    if (origin === undefined || !(server instanceof Server)) this.#relay.pass(server, targets);
    else forwardToOrigin(server, new URL(origin), async () => this.#relay.connect(await targets()));
    return server;
  }

  /** Reads the Service again, because a reset may have replaced it. The container is the node, so it needs no route. */
  async #readTargets(
    { metadata: { namespace, name = '' } }: Service,
    port: Pick<RequestedPort, 'servicePort' | 'protocol'>,
  ): Promise<readonly Target[]> {
    const labelSelector = `kubernetes.io/service-name=${name}`;
    const [service, slices] = await this.#withClient((client) =>
      Promise.all([
        client.get(services, { namespace, name }),
        client.list(endpointSlices, { namespace, labelSelector }),
      ]),
    );
    const targets = portEndpoints(service, port, slices.items).map(
      ({ addresses: [host = ''], port: targetPort }): Target => ({ host, port: targetPort, isReady: true }),
    );
    return inBalancedOrder(service, targets, this.#random.next());
  }

  async #withClient<T>(use: (client: Client) => Promise<T>): Promise<T> {
    clearTimeout(this.#idleTimer);
    this.#clientUsers++;
    try {
      return await use((this.#client ??= this.#container.connectClient()));
    } finally {
      if (--this.#clientUsers === 0) this.#idleTimer = setTimeout(() => this.#closeClient(), clientIdleMs).unref();
    }
  }

  #closeClient(): void {
    this.#client?.close();
    this.#client = undefined;
  }
}
