import { connect, createServer, type Socket } from 'node:net';
import { cidrContains, parseCidr } from '../api/addresses.ts';
import type { Features } from '../api/features/features.ts';
import { errorMessage } from '../base/errors.ts';
import { listen, stopListening, trackConnections } from '../base/http/listen.ts';
import type { IpFamily } from '../base/ip-address.ts';
import type { ServiceDependencies } from '../base/lifecycle.ts';
import type { Random } from '../base/random.ts';
import { splice } from '../base/splice.ts';
import type { ServiceBackend, ServicePortModel } from './service-model.ts';
import type { ProxySettings } from './settings.ts';

const connectTimeoutMs = 5_000;

const loopback = {
  IPv4: { address: '127.0.0.1', prefix: 8 },
  IPv6: { address: '::1', prefix: 128 },
} as const;

/** Whether `nodePortAddresses` names the loopback address in nftables mode. A wider range, such as `all`, does not. */
export function servesLocalhost(settings: ProxySettings, family: IpFamily, features: Features): boolean {
  if (settings.mode !== 'nftables' || !features.enabled('KubeProxyNFTablesLocalhostNodePorts')) return false;
  const { address, prefix } = loopback[family];
  return settings.nodePortAddresses
    .flatMap((range) => parseCidr(range) ?? [])
    .some((range) => range.family === family && range.prefix >= prefix && cidrContains(range, address));
}

function backendsOf(port: ServicePortModel): readonly ServiceBackend[] {
  return port.externalLocal ? port.local : port.cluster;
}

interface Dependencies extends ServiceDependencies {
  readonly random: Random;
}

interface Listener {
  port: ServicePortModel;
  /** All clients have the same address, so session affinity sends them to one backend. */
  last: { readonly backend: ServiceBackend; readonly atMs: number } | undefined;
  readonly close: () => Promise<void>;
}

/**
 * Serves TCP node ports on the loopback address, to which nftables cannot apply its rules. It forwards each connection
 * itself. A port without backends is closed, and one that is in use is retried at the next `update`.
 */
export class LocalhostNodePorts {
  readonly #address: string;
  readonly #deps: Dependencies;
  readonly #listeners = new Map<number, Listener>();
  constructor(family: IpFamily, deps: Dependencies) {
    this.#address = loopback[family].address;
    this.#deps = deps;
  }

  /** Takes the ports of all Services. */
  async update(ports: readonly ServicePortModel[]): Promise<void> {
    const served = ports.filter(
      (port) => port.protocol === 'TCP' && port.nodePort !== 0 && backendsOf(port).length > 0,
    );
    const wanted = new Map(served.map((port) => [port.nodePort, port]));
    for (const [nodePort, listener] of this.#listeners) {
      if (wanted.has(nodePort)) continue;
      this.#listeners.delete(nodePort);
      await listener.close();
    }
    for (const [nodePort, port] of wanted) {
      const listener = this.#listeners.get(nodePort);
      if (listener === undefined) await this.#listen(port);
      else listener.port = port;
    }
  }

  close(): Promise<void> {
    return this.update([]);
  }

  async #listen(port: ServicePortModel): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    const endConnections = trackConnections(server);
    const close = (): Promise<void> => {
      const closed = stopListening(server);
      endConnections();
      return closed;
    };
    const listener: Listener = { port, last: undefined, close };
    server.on('connection', (client) => this.#forward(client, this.#chooseBackend(listener)));
    const warn = (err: unknown): void =>
      this.#deps.logger.warn(
        { service: port.id, port: port.nodePort, cause: errorMessage(err) },
        'failed to serve a node port on localhost',
      );
    try {
      await listen(server, { host: this.#address, port: port.nodePort });
      server.on('error', warn);
      this.#listeners.set(port.nodePort, listener);
    } catch (err) {
      warn(err);
    }
  }

  #chooseBackend(listener: Listener): ServiceBackend {
    const { port, last } = listener;
    const backends = backendsOf(port);
    const nowMs = this.#deps.clock.monotonicMs();
    const isSticky = last !== undefined && nowMs - last.atMs < port.affinitySeconds * 1000;
    const sticky = isSticky
      ? backends.find((each) => each.ip === last.backend.ip && each.port === last.backend.port)
      : undefined;
    const backend = sticky ?? (backends[Math.floor(this.#deps.random.next() * backends.length)] as ServiceBackend);
    listener.last = { backend, atMs: nowMs };
    return backend;
  }

  #forward(client: Socket, { ip, port }: ServiceBackend): void {
    const backend = connect({ host: ip, port, noDelay: true });
    const timer = this.#deps.clock.after(connectTimeoutMs, () => backend.destroy());
    backend.once('connect', () => timer.cancel()).once('close', () => timer.cancel());
    void splice(client, backend);
  }
}
