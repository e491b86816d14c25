import { formatNetwork, parseCidr } from '../../api/addresses.ts';
import type { IpFamily } from '../../base/ip-address.ts';
import type { ServiceAddress } from './service-addresses.ts';

const types = {
  /** Addresses that are used only by Services. */
  'IPVS-IPS': 'hash:ip',
  'CLUSTER-IP': 'hash:ip,port',
  /** Node ports, external IPs and load balancers. The second set is for Services with externalTrafficPolicy Local. */
  'EXTERNAL-IP': 'hash:ip,port',
  'EXTERNAL-IP-LOCAL': 'hash:ip,port',
  /** The entries of the second set whose Service has no backends on this node. */
  'EXTERNAL-IP-ELSEWHERE': 'hash:ip,port',
  /** Load balancers that accept only the sources in the next set. */
  'LOAD-BALANCER-FW': 'hash:ip,port',
  'LOAD-BALANCER-SOURCE-CIDR': 'hash:ip,port,net',
  /** Backends on this node that may reach themselves through a Service. */
  'LOOP-BACK': 'hash:ip,port,ip',
} as const;

export type AddressSet = keyof typeof types;
/** Every set with its elements. */
export type AddressSets = ReadonlyMap<AddressSet, ReadonlySet<string>>;

/** Uses upstream's names, so that either proxy can remove the other's sets. The kernel allows 31 characters. */
export const setName = (set: string, family: IpFamily): string =>
  `KUBE-${family === 'IPv6' ? '6-' : ''}${set}`.slice(0, 31);

const upstreamOnly = [
  ...['LOAD-BALANCER', 'LOAD-BALANCER-LOCAL', 'LOAD-BALANCER-SOURCE-IP', 'HEALTH-CHECK-NODE-PORT'],
  ...['TCP', 'UDP', 'SCTP-HASH'].flatMap((kind) => [`NODE-PORT-${kind}`, `NODE-PORT-LOCAL-${kind}`]),
];

/** The names of all sets that a proxy in this mode creates, including upstream's. */
export function setNames(family: IpFamily): ReadonlySet<string> {
  return new Set([...Object.keys(types), ...upstreamOnly].map((set) => setName(set, family)));
}

/** Protocols are given by number, because resolving names requires /etc/protocols. */
const protocolNumbers = { TCP: 6, UDP: 17, SCTP: 132 } as const;

export function addressSets(addresses: readonly ServiceAddress[]): AddressSets {
  const sets = new Map<AddressSet, Set<string>>();
  for (const set of Object.keys(types) as AddressSet[]) sets.set(set, new Set());
  const add = (set: AddressSet, element: string): unknown => sets.get(set)?.add(element);
  for (const { kind, isOwn, ip, port, protocol, service, backends } of addresses) {
    const element = `${ip},${protocolNumbers[protocol]}:${port}`;
    if (kind !== 'node' && !isOwn) add('IPVS-IPS', ip);
    for (const backend of backends)
      if (backend.local) add('LOOP-BACK', `${backend.ip},${protocolNumbers[protocol]}:${backend.port},${backend.ip}`);
    if (kind === 'cluster') {
      add('CLUSTER-IP', element);
      continue;
    }
    add(service.externalLocal ? 'EXTERNAL-IP-LOCAL' : 'EXTERNAL-IP', element);
    if (service.externalLocal && service.local.length === 0 && service.cluster.length > 0)
      add('EXTERNAL-IP-ELSEWHERE', element);
    // A /0 range restricts nothing, and an ipset cannot hold one.
    if (kind !== 'balancer' || service.sourceRanges.length === 0) continue;
    if (service.sourceRanges.some((range) => range.endsWith('/0'))) continue;
    add('LOAD-BALANCER-FW', element);
    for (const range of service.sourceRanges.flatMap((text) => parseCidr(text) ?? []))
      add('LOAD-BALANCER-SOURCE-CIDR', `${element},${formatNetwork(range)}`);
  }
  return sets;
}

/**
 * Returns the input for `ipset restore -exist` that changes `applied` to `wanted`, or '' if they are equal. If
 * `applied` is undefined, every set is built under a temporary name and swapped in.
 */
export function setChanges(applied: AddressSets | undefined, wanted: AddressSets, family: IpFamily): string {
  const lines: string[] = [];
  for (const [set, elements] of wanted) {
    const name = setName(set, family);
    if (applied === undefined) {
      const create = (target: string): string =>
        `create ${target} ${types[set]} family ${family === 'IPv4' ? 'inet' : 'inet6'} hashsize 1024 maxelem 65536`;
      const fresh = setName(`NEW-${types[set].replaceAll(/\W/g, '-')}`, family);
      lines.push(create(name), create(fresh), `flush ${fresh}`);
      for (const element of elements) lines.push(`add ${fresh} ${element}`);
      lines.push(`swap ${fresh} ${name}`, `destroy ${fresh}`);
      continue;
    }
    const before = applied.get(set) ?? new Set<string>();
    for (const element of before) if (!elements.has(element)) lines.push(`del ${name} ${element}`);
    for (const element of elements) if (!before.has(element)) lines.push(`add ${name} ${element}`);
  }
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}

/** Returns the number of elements of each set, from the output of `ipset list -t`. */
export function setSizes(listing: string): ReadonlyMap<string, number> {
  const rows = listing.matchAll(/^Name: (\S+)$(?:\n(?!Name: ).*)*?\nNumber of entries: (\d+)$/gm);
  return new Map([...rows].map(([, name = '', count]) => [name, Number(count)]));
}
