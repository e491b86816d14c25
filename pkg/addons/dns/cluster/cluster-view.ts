import { canonicalIp } from '../../../api/addresses.ts';
import { localHostsAnnotation, localHostsService } from '../../../api/local-hosts.ts';
import { isHeadless, isReadyEndpoint } from '../../../api/service-backends.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Informer, InformerEvent } from '../../../client/informer.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Namespace, Node, Pod, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { InvalidationToken } from '../message.ts';
import type { ClusterNames, EndpointRow, PortRow, ServiceRow } from './cluster-names.ts';
import { InvalidationTokens } from './invalidation-tokens.ts';

const serviceLabel = 'kubernetes.io/service-name';

export interface ClusterInformers {
  readonly namespaces: Informer<Namespace>;
  readonly services: Informer<Service>;
  /** undefined with the option `noendpoints`. */
  readonly slices: Informer<EndpointSlice> | undefined;
  /** undefined unless pods are verified, because pods are by far the most numerous objects. */
  readonly pods: Informer<Pod> | undefined;
}

/** Provides the data for DNS names from informers, and invalidates the tokens of objects that change. */
export class ClusterView implements ClusterNames {
  readonly #informers: ClusterInformers;
  readonly #clock: Clock;
  readonly #tokens = new InvalidationTokens();
  readonly #nodes: Informer<Node>;
  #serial: number;
  /** `nodes` may never sync, because CoreDNS's own role does not cover them. */
  constructor(informers: ClusterInformers, nodes: Informer<Node>, clock: Clock) {
    this.#nodes = nodes;
    this.#informers = informers;
    this.#clock = clock;
    this.#serial = Math.floor(clock.nowMs() / 1000);
    const { namespaces, services, slices, pods } = informers;
    services.addIndexes({ address: serviceAddresses });
    slices?.addIndexes({ service: (slice) => [serviceKey(slice)], address: sliceAddresses });
    pods?.addIndexes({ address: podAddresses });
    nodes.onChange(({ object }) => this.#tokens.invalidate(`node/${object.metadata.name}`));
    this.#follow(namespaces, ({ metadata }) => [`namespace/${metadata.name ?? ''}`]);
    this.#follow(services, (service) => [
      `service/${service.metadata.namespace ?? ''}/${service.metadata.name ?? ''}`,
      ...serviceAddresses(service).map((address) => `address/${address}`),
    ]);
    if (slices !== undefined)
      this.#follow(slices, (slice) => [
        `service/${serviceKey(slice)}`,
        ...sliceAddresses(slice).map((address) => `address/${address}`),
      ]);
    if (pods !== undefined) this.#follow(pods, (pod) => podAddresses(pod).map((address) => `address/${address}`));
  }

  #follow<T extends ApiObject>(informer: Informer<T>, keysOf: (object: T) => readonly string[]): void {
    informer.onChange(({ object, previous }: InformerEvent<T>) => {
      for (const key of keysOf(object)) this.#tokens.invalidate(key);
      for (const key of previous === undefined ? [] : keysOf(previous)) this.#tokens.invalidate(key);
      this.#serial = Math.floor(this.#clock.nowMs() / 1000);
    });
  }

  get synced(): boolean {
    return Object.values(this.#informers).every(
      (informer: Informer<ApiObject> | undefined) => informer === undefined || informer.synced,
    );
  }

  get serial(): number {
    return this.#serial;
  }

  nodeAddresses(name: string): readonly string[] {
    const addresses = this.#nodes.get(name)?.status.addresses ?? [];
    return addresses.flatMap(({ type, address }) => (type === 'InternalIP' ? (canonicalIp(address) ?? []) : []));
  }

  localHostAddresses(name: string): readonly string[] {
    const service = this.#informers.services.get(`${localHostsService.namespace}/${localHostsService.name}`);
    if (service === undefined) return [];
    const hosts = service.metadata.annotations?.[localHostsAnnotation]?.split(',') ?? [];
    const isListed = hosts.some((host) => (host.startsWith('*.') ? name.endsWith(host.slice(1)) : name === host));
    return isListed ? serviceAddresses(service) : [];
  }

  hasNamespace(namespace: string): boolean {
    return this.#informers.namespaces.get(namespace) !== undefined;
  }

  service(namespace: string, name: string): ServiceRow | undefined {
    const service = this.#informers.services.get(`${namespace}/${name}`);
    return service === undefined ? undefined : serviceRow(service);
  }

  endpoints(namespace: string, service: string): readonly EndpointRow[] {
    return (this.#informers.slices?.byIndex('service', `${namespace}/${service}`) ?? []).flatMap(endpointRows);
  }

  servicesAt(address: string): readonly ServiceRow[] {
    return this.#informers.services.byIndex('address', address).map(serviceRow);
  }

  endpointsAt(address: string): readonly EndpointRow[] {
    return (this.#informers.slices?.byIndex('address', address) ?? [])
      .flatMap(endpointRows)
      .filter((row) => row.address === address);
  }

  hasPod(namespace: string, address: string): boolean {
    return (
      this.#informers.pods?.byIndex('address', address).some((pod) => pod.metadata.namespace === namespace) === true
    );
  }

  tokenOf(thing: 'namespace' | 'service' | 'address' | 'node', key: string): InvalidationToken {
    return this.#tokens.get(`${thing}/${key}`);
  }
}

function serviceKey(slice: EndpointSlice): string {
  return `${slice.metadata.namespace ?? ''}/${slice.metadata.labels?.[serviceLabel] ?? ''}`;
}

function canonical(addresses: readonly string[]): readonly string[] {
  return addresses.flatMap((address) => canonicalIp(address) ?? []);
}

function serviceAddresses({ spec }: Service): readonly string[] {
  return canonical(spec.clusterIPs ?? (spec.clusterIP === undefined ? [] : [spec.clusterIP]));
}

/** Go clients write null for the endpoints of an empty slice. */
function sliceAddresses(slice: EndpointSlice): readonly string[] {
  return canonical((slice.endpoints ?? []).flatMap((endpoint) => endpoint.addresses ?? []));
}

function podAddresses({ spec, status }: Pod): readonly string[] {
  // A host network pod has the node's address, and a terminated pod no longer has an address.
  if (spec.hostNetwork === true || status.phase === 'Succeeded' || status.phase === 'Failed') return [];
  return canonical((status.podIPs ?? []).flatMap((row) => row.ip ?? []));
}

function portRow(port: {
  readonly name?: string | undefined;
  readonly protocol?: string | undefined;
  readonly port?: number | undefined;
}): PortRow {
  return { name: port.name ?? '', protocol: (port.protocol ?? 'TCP').toLowerCase(), port: port.port ?? 0 };
}

export function serviceRow(service: Service): ServiceRow {
  const { metadata, spec } = service;
  const kind = spec.type === 'ExternalName' ? 'external' : isHeadless(spec) ? 'headless' : 'cluster';
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name ?? '',
    kind,
    addresses: kind === 'cluster' ? serviceAddresses(service) : [],
    ports: (spec.ports ?? []).map(portRow),
    externalName: spec.externalName ?? '',
  };
}

export function endpointRows(slice: EndpointSlice): readonly EndpointRow[] {
  const ports = (slice.ports ?? []).map(portRow);
  return (slice.endpoints ?? [])
    .filter(({ conditions }) => isReadyEndpoint(conditions))
    .flatMap((endpoint) =>
      canonical(endpoint.addresses ?? []).map((address) => ({
        namespace: slice.metadata.namespace ?? '',
        service: slice.metadata.labels?.[serviceLabel] ?? '',
        address,
        ports,
        hostname: endpoint.hostname ?? '',
        pod: endpoint.targetRef?.kind === 'Pod' ? (endpoint.targetRef.name ?? '') : '',
      })),
    );
}
