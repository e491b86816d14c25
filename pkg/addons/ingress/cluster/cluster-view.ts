import { trafficEndpoints } from '../../../api/service-backends.ts';
import type { Labels } from '../../../api/selectors/label-selector.ts';
import type { ConfigMap, Secret, Service, ServicePort } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { BackendProtocol, Server } from '../model.ts';

/** The objects that Ingresses and routes refer to. */
export interface ClusterView {
  service(namespace: string, name: string): Service | undefined;
  /** Only Secrets of type kubernetes.io/tls, and those named by an authentication annotation. */
  secret(namespace: string, name: string): Secret | undefined;
  /** Only ConfigMaps that an annotation names. */
  namedConfigMap(namespace: string, name: string): ConfigMap | undefined;
  namespaceLabels(name: string): Labels | undefined;
}

type HttpProtocol = Exclude<BackendProtocol, 'tcp'>;

const protocols: Readonly<Record<string, HttpProtocol>> = {
  'kubernetes.io/h2c': 'h2c',
  'kubernetes.io/wss': 'https',
  grpc: 'h2c',
  grpcs: 'h2',
  https: 'https',
};

/** Returns the port's appProtocol, defaulting to plain HTTP. */
export function protocolOf({ appProtocol }: ServicePort): HttpProtocol {
  return protocols[appProtocol?.toLowerCase() ?? ''] ?? 'http';
}

/** A Service can have the same port for UDP, with another name and target. */
export function tcpPortOf({ spec }: Service, port: number | undefined): ServicePort | undefined {
  return spec.ports?.find((row) => row.port === port && (row.protocol ?? 'TCP') === 'TCP');
}

/** Returns the ready endpoints of one Service port, in a stable order. */
export function serversOf(service: Service, port: number, slices: readonly EndpointSlice[]): readonly Server[] {
  const wanted = tcpPortOf(service, port);
  if (wanted === undefined) return [];
  const rows = slices.flatMap((slice) => {
    const found = slice.ports?.find((row) => (row.name ?? '') === (wanted.name ?? ''))?.port;
    if (found === undefined || slice.addressType === 'FQDN') return [];
    return (slice.endpoints ?? []).map((endpoint) => ({ ...endpoint, port: found, family: slice.addressType }));
  });
  // A pod of a dual-stack Service appears in one slice per family. One of its addresses is enough.
  const families = new Set(rows.map(({ family }) => family));
  const usable = families.size > 1 ? rows.filter(({ family }) => family === 'IPv4') : rows;
  const servers = trafficEndpoints(usable).map(({ addresses: [address = ''], port: number }) => ({
    address,
    port: number,
  }));
  const unique = new Map(servers.map((server) => [`${server.address} ${server.port}`, server]));
  return [...unique.values()].sort((a, b) =>
    a.address < b.address ? -1 : a.address > b.address ? 1 : a.port - b.port,
  );
}
