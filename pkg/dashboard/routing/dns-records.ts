import { canonicalIp } from '../../api/addresses.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { ClusterNames, EndpointRow, ServiceRow } from '../../addons/dns/cluster/cluster-names.ts';
import { endpointRows, serviceRow } from '../../addons/dns/cluster/cluster-view.ts';
import { ClusterZone } from '../../addons/dns/cluster/cluster-zone.ts';
import type { DnsRecord } from '../../addons/dns/message.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { objectsOf } from '../model/model.ts';

/** The objects of one moment as the cluster's DNS sees them. Nothing changes, so nothing becomes invalid. */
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
    tokenOf: () => ({ valid: true }),
  };
}

/** What the Corefile that kubeadm writes says. */
const zoneOptions = {
  pods: 'insecure',
  endpointPodNames: false,
  namespaces: [],
  ignoreEmptyServices: false,
  fallthrough: [],
} as const;

export interface Zone {
  /** `cluster.local` */
  readonly name: string;
  readonly ttl: number;
}

export const defaultZone: Zone = { name: 'cluster.local', ttl: 30 };

/** What the cluster's DNS answers to a pod that asks for a Service; empty if there is no such name. Made by `pkg/addons/dns`. */
export function recordsOf(cluster: ClusterState, { namespace, name }: ServiceName, zone: Zone): readonly DnsRecord[] {
  const server = new ClusterZone({ ...zoneOptions, zones: [zone.name], ttl: zone.ttl }, namesOf(cluster), []);
  const full = `${name}.${namespace}.svc.${zone.name}`;
  const ask = (type: string): readonly DnsRecord[] => {
    const question = { name: full, type, class: 'IN' };
    const query = { question, name: full, transport: 'udp', client: '', recursionDesired: true } as const;
    const reply = server.answer({ ...query, checkingDisabled: false, dnssecOk: false }, () => nowhere);
    return reply === undefined || reply instanceof Promise ? [] : reply.answers;
  };
  const found = ask('A');
  // An alias is the answer to any question about its name.
  return found[0]?.type === 'CNAME' ? found : [...found, ...ask('AAAA')];
}

/** Names outside of the cluster are for other servers. */
const nowhere = { rcode: 'NOERROR', authoritative: false, answers: [], authorities: [], additionals: [] } as const;

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

/** As zone files have it, the name once. */
export function recordsText(records: readonly DnsRecord[]): string {
  const line = ({ type, ...rest }: DnsRecord): string => {
    const { ttl = 0, data } = rest as { readonly ttl?: number; readonly data?: unknown };
    return `  ${ttl}  IN  ${type}  ${canonicalIp(String(data)) ?? `${String(data)}.`}`;
  };
  return records[0] === undefined ? '' : [`${records[0].name}.`, ...records.map(line)].join('\n');
}
