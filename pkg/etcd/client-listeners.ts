import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/log.ts';
import { createRegistry } from '../base/metrics/metrics.ts';
import { GrpcServer } from '../transport/grpc/grpc-server.ts';
import type { MemberConfig } from './config.ts';
import type { PeerTraffic } from './peer/peer-traffic.ts';
import { listenAt } from './startup-errors.ts';
import { ClientPort, type ClientPortOptions } from './rpc/client-port.ts';
import { ServerTls } from './tls/server-tls.ts';
import { addHealthService } from './rpc/health-service.ts';
import { httpEndpoints } from './rpc/http-endpoints.ts';
import type { RpcMember } from './rpc/member.ts';
import { registerMetrics } from './rpc/metrics.ts';
import { addClientServices } from './rpc/services.ts';
import { clientMethods, createGateway } from './optional-services.ts';
import { grpcTarget, urlAddress } from './url-address.ts';

/** Bytes by which a request on the wire may exceed --max-request-bytes, as in upstream. */
const grpcOverheadBytes = 512 * 1024;

/** The ports for clients, health probes and metrics collectors. */
export interface ClientListeners {
  /** Stops accepting connections and calls, sends GOAWAY to clients, and resolves when pending calls have completed. */
  drain(): Promise<void>;
  close(): Promise<void>;
}

type PortServices = Pick<ClientPortOptions, 'grpc' | 'http'>;

interface PortUrl {
  readonly url: URL;
  readonly schemes: Set<string>;
}

/** URLs with the same host and port share a listener, which serves the schemes of all of them. */
function distinctPorts(urls: readonly URL[]): PortUrl[] {
  const ports = new Map<string, PortUrl>();
  for (const url of urls) {
    const address = grpcTarget(url.href);
    const port = ports.get(address) ?? { url, schemes: new Set() };
    port.schemes.add(url.protocol);
    ports.set(address, port);
  }
  return [...ports.values()];
}

function rejectHttp(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(404).end('this port serves only gRPC; use one of --listen-client-http-urls\n');
}

export async function openClientListeners(
  config: MemberConfig,
  member: RpcMember,
  { clock, logger, traffic }: { readonly clock: Clock; readonly logger: Logger; readonly traffic: PeerTraffic },
): Promise<ClientListeners> {
  const { client } = config;
  const grpc = new GrpcServer({
    clock,
    messageBytesMax: config.limits.requestBytesMax + grpcOverheadBytes,
    streamsMax: client.maxConcurrentStreams,
    ...(client.keepaliveIntervalMs > 0
      ? { keepAlive: { intervalMs: client.keepaliveIntervalMs, timeoutMs: client.keepaliveTimeoutMs } }
      : {}),
  });
  addClientServices(grpc, member, clientMethods);
  addHealthService(grpc);
  const registry = createRegistry();
  registerMetrics(registry, member);
  registry.register(...traffic.instruments, member.counters.handling);
  const pages = { member, registry, cors: client.cors, hostWhitelist: client.hostWhitelist };
  const clients = httpEndpoints({ ...pages, ...(client.gateway ? { gateway: createGateway(member) } : {}) });
  const probes = httpEndpoints(pages);
  const open = (flag: string, urls: readonly URL[], services: PortServices): Promise<ClientPort>[] =>
    distinctPorts(urls).map(async ({ url, schemes }) => {
      const port = new ClientPort({
        address: urlAddress(url),
        ...(schemes.has('https:') ? { tls: new ServerTls(config.clientTls) } : {}),
        isTlsOptional: schemes.has('http:'),
        ...services,
        clock,
        logger,
        counters: member.counters,
      });
      await listenAt(flag, url, () => port.listen());
      logger.info({ url: url.origin }, services.http === probes ? 'listening for probes' : 'listening for clients');
      return port;
    });
  const hasHttpPorts = config.listenClientHttpUrls.length > 0;
  const ports = await Promise.all([
    ...open('listen-client-urls', config.listenClientUrls, { grpc, http: hasHttpPorts ? rejectHttp : clients }),
    ...open('listen-client-http-urls', config.listenClientHttpUrls, { http: clients }),
    ...open('listen-metrics-urls', config.listenMetricsUrls, { http: probes }),
  ]);
  return {
    drain: async () => {
      for (const port of ports) port.stopListening();
      grpc.leave();
      await member.counters.pendingCalls.drain(clock, () =>
        [...member.counters.sockets].reduce((bytes, socket) => bytes + socket.writableLength, 0),
      );
    },
    close: async () => {
      grpc.destroy();
      await Promise.all(ports.map((port) => port.close()));
    },
  };
}
