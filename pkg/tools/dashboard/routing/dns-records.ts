import { canonicalIp } from '../../../api/addresses.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { ClusterNames, EndpointRow, ServiceRow } from '../../../addons/dns/cluster/cluster-names.ts';
import { endpointRows, serviceRow } from '../../../addons/dns/cluster/cluster-view.ts';
import { ClusterZone } from '../../../addons/dns/cluster/cluster-zone.ts';
import type { DnsRecord } from '../../../addons/dns/message.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { objectsOf } from '../../diagnosis/model/model.ts';

/** Adapts a cluster state to the DNS server's view. The state is immutable, so cache tokens never expire. */
function namesOf(cluster: ClusterState): ClusterNames {
  const services = objectsOf<Service>(cluster, 'services').map(([, service]) => serviceRow(service));
  const endpoints = objectsOf<EndpointSlice>(cluster, 'endpointslices.discovery.k8s.io').flatMap(([, slice]) =>
    endpointRows(slice),
  );
  const endpointsOf = (namespace: string, service: string): readonly EndpointRow[] =>
    endpoints.filter((row) => row.namespace === namespace && row.service === service);
  return {
    synced: true,
    serial: 0,
    hasNamespace: (namespace) => services.some((row) => row.namespace === namespace),
    service: (namespace, name): ServiceRow | undefined =>
      services.find((row) => row.namespace === namespace && row.name === name),
    endpoints: endpointsOf,
    servicesAt: (address) => services.filter((row) => row.addresses.includes(address)),
    endpointsAt: (address) => endpoints.filter((row) => row.address === address),
    hasPod: () => false,
    nodeAddresses: () => [],
    localHostAddresses: () => [],
    tokenOf: () => ({ valid: true }),
  };
}

/** The settings in kubeadm's default Corefile. */
const zoneOptions = {
  pods: 'insecure',
  endpointPodNames: false,
  namespaces: [],
  ignoreEmptyServices: false,
  fallthrough: [],
} as const;

export interface Zone {
  /** The cluster domain, for example `cluster.local`. */
  readonly name: string;
  readonly ttl: number;
}

export const defaultZone: Zone = { name: 'cluster.local', ttl: 30 };

/** Resolves a Service name with the code of `pkg/addons/dns`. Returns no records if the name does not exist. */
export function recordsOf(cluster: ClusterState, { namespace, name }: ServiceName, zone: Zone): readonly DnsRecord[] {
  const server = new ClusterZone({ ...zoneOptions, zones: [zone.name], ttl: zone.ttl }, namesOf(cluster), []);
  const full = `${name}.${namespace}.svc.${zone.name}`;
  const lookUp = (type: string): readonly DnsRecord[] => {
    const question = { name: full, type, class: 'IN' };
    const query = { question, name: full, transport: 'udp', client: '', recursionDesired: true } as const;
    const reply = server.answer({ ...query, checkingDisabled: false, dnssecOk: false }, () => nowhere);
    return reply === undefined || reply instanceof Promise ? [] : reply.answers;
  };
  const found = lookUp('A');
  // A CNAME is returned for every query type, so a second query would duplicate it.
  return found[0]?.type === 'CNAME' ? found : [...found, ...lookUp('AAAA')];
}

/** The empty response that stands in for upstream DNS servers. */
const nowhere = { rcode: 'NOERROR', authoritative: false, answers: [], authorities: [], additionals: [] } as const;

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

/** Formats records in zone file style, with the name on the first line. */
export function recordsText(records: readonly DnsRecord[]): string {
  const line = ({ type, ...rest }: DnsRecord): string => {
    const { ttl = 0, data } = rest as { readonly ttl?: number; readonly data?: unknown };
    return `  ${ttl}  IN  ${type}  ${canonicalIp(String(data)) ?? `${String(data)}.`}`;
  };
  return records[0] === undefined ? '' : [`${records[0].name}.`, ...records.map(line)].join('\n');
}
