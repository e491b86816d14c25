import type { InvalidationToken } from '../message.ts';

export interface PortRow {
  readonly name: string;
  /** In lower case, as in SRV names. */
  readonly protocol: string;
  readonly port: number;
}

export interface ServiceRow {
  readonly namespace: string;
  readonly name: string;
  readonly kind: 'cluster' | 'headless' | 'external';
  /** Cluster IPs, in the order of the Service. */
  readonly addresses: readonly string[];
  readonly ports: readonly PortRow[];
  readonly externalName: string;
}

export interface EndpointRow {
  readonly namespace: string;
  readonly service: string;
  readonly address: string;
  /** The endpoint's hostname, or ''. */
  readonly hostname: string;
  /** The name of the endpoint's pod, or ''. */
  readonly pod: string;
  readonly ports: readonly PortRow[];
}

/** The data that DNS names of a cluster are computed from. Addresses are in canonical notation. */
export interface ClusterNames {
  /** True after the initial lists of all objects were read. Before that, a name that is not found may still exist. */
  readonly synced: boolean;
  /** Time of the last change, in seconds since 1970: the serial of the zone. */
  readonly serial: number;
  hasNamespace(namespace: string): boolean;
  service(namespace: string, name: string): ServiceRow | undefined;
  /** Returns the endpoints that accept traffic: ready ones, and all of a Service that publishes unready addresses. */
  endpoints(namespace: string, service: string): readonly EndpointRow[];
  servicesAt(address: string): readonly ServiceRow[];
  endpointsAt(address: string): readonly EndpointRow[];
  hasPod(namespace: string, address: string): boolean;
  /** Returns the internal addresses of a node. */
  nodeAddresses(name: string): readonly string[];
  /** Returns the addresses at which pods reach a local host of an Ingress or a Gateway. */
  localHostAddresses(name: string): readonly string[];
  /** Returns a token that is invalidated when the data for this key changes. */
  tokenOf(thing: 'namespace' | 'service' | 'address' | 'node', key: string): InvalidationToken;
}
