import { createServer, type Server, type ServerResponse } from 'node:http';
import { errorMessage } from '../base/errors.ts';
import { endStalledClients, httpLimits } from '../base/http/http-limits.ts';
import { serveInOrder } from '../base/http/http-order.ts';
import { closeServer, listen } from '../base/http/listen.ts';
import type { Logger } from '../base/log.ts';

/** The number of backends that a Service has on this node. */
export interface LocalBackends {
  /** namespace/name */
  readonly service: string;
  readonly count: number;
}

interface OpenPort {
  readonly servers: readonly Server[];
  state: LocalBackends;
}

/**
 * Serves the healthCheckNodePort of Services with externalTrafficPolicy Local: load balancers query it to find nodes
 * with backends. A port that is in use is retried at the next `update`.
 */
export class HealthPorts {
  readonly #logger: Logger;
  readonly #isHealthy: () => boolean;
  readonly #open = new Map<number, OpenPort>();
  constructor(logger: Logger, isHealthy: () => boolean) {
    this.#logger = logger;
    this.#isHealthy = isHealthy;
  }

  /** Opens and closes ports so that exactly the wanted ones are open, each at all of the addresses. */
  async update(wanted: ReadonlyMap<number, LocalBackends>, addresses: readonly string[]): Promise<void> {
    for (const [port, { servers }] of [...this.#open]) if (!wanted.has(port)) await this.#close(port, servers);
    for (const [port, state] of wanted) {
      const open = this.#open.get(port);
      if (open !== undefined) open.state = state;
      else await this.#listen(port, state, addresses);
    }
  }

  async close(): Promise<void> {
    for (const [port, { servers }] of [...this.#open]) await this.#close(port, servers);
  }

  async #listen(port: number, state: LocalBackends, addresses: readonly string[]): Promise<void> {
    const servers = addresses.map(() => createServer(httpLimits, (_, response) => this.#respond(port, response)));
    servers.forEach(serveInOrder);
    servers.forEach(endStalledClients);
    try {
      await Promise.all(servers.map((server, i) => listen(server, { port, host: addresses[i], ipv6Only: true })));
      this.#open.set(port, { servers, state });
    } catch (err) {
      for (const server of servers) server.close();
      this.#logger.warn(
        { service: state.service, port, cause: errorMessage(err) },
        'failed to open the health check node port; load balancers will see no backends on this node',
      );
    }
  }

  async #close(port: number, servers: readonly Server[]): Promise<void> {
    this.#open.delete(port);
    await Promise.all(servers.map(closeServer));
  }

  #respond(port: number, response: ServerResponse): void {
    const { service = '', count = 0 } = this.#open.get(port)?.state ?? {};
    const healthy = this.#isHealthy();
    const [namespace, name] = service.split('/');
    response.writeHead(count > 0 && healthy ? 200 : 503, {
      'content-type': 'application/json',
      'x-content-type-options': 'nosniff',
      'x-load-balancing-endpoint-weight': String(count),
    });
    response.end(
      JSON.stringify(
        { service: { namespace, name }, localEndpoints: count, serviceProxyHealthy: healthy },
        undefined,
        '\t',
      ),
    );
  }
}
