import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/log.ts';
import { createRegistry } from '../base/metrics/metrics.ts';
import { GrpcServer } from '../transport/grpc/grpc-server.ts';
import type { MemberConfig } from './config.ts';
import type { PeerTraffic } from './peer/peer-traffic.ts';
import { listenAt } from './startup-errors.ts';
import { ClientPort } from './rpc/client-port.ts';
import { ServerTls } from './server-tls.ts';
import { addHealthService } from './rpc/health-service.ts';
import { httpEndpoints } from './rpc/http-endpoints.ts';
import type { RpcMember } from './rpc/member.ts';
import { registerMetrics } from './rpc/metrics.ts';
import { addClientServices } from './rpc/services.ts';
import { clientMethods, createGateway } from './optional-services.ts';
import { urlAddress } from './url-address.ts';

/** Bytes by which a request on the wire may exceed --max-request-bytes, as in upstream. */
const grpcOverheadBytes = 512 * 1024;

/** The ports for clients, health probes and metrics collectors. */
export interface ClientListeners {
  /** Stops accepting connections and calls, sends GOAWAY to clients, and resolves when pending calls have completed. */
  drain(): Promise<void>;
  close(): Promise<void>;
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
  const open = async (url: URL, withGrpc: boolean): Promise<ClientPort> => {
    const tls = url.protocol === 'https:' ? { tls: new ServerTls(config.clientTls, client.tlsRules) } : {};
    const address = urlAddress(url);
    const port = new ClientPort({
      address,
      ...tls,
      ...(withGrpc ? { grpc, http: clients } : { http: probes }),
      clock,
      logger,
      counters: member.counters,
    });
    await listenAt(withGrpc ? 'listen-client-urls' : 'listen-metrics-urls', url, () => port.listen());
    logger.info({ url: url.origin }, withGrpc ? 'listening for clients' : 'listening for probes');
    return port;
  };
  const ports = await Promise.all([
    ...config.listenClientUrls.map((url) => open(url, true)),
    ...config.listenMetricsUrls.map((url) => open(url, false)),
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
