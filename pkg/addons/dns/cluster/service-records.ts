import type { DnsRecord } from '../message.ts';
import type { EndpointRow, PortRow, ServiceRow } from './cluster-names.ts';

/** One address of a name, with the target name for SRV records. */
export interface ServiceTarget {
  readonly name: string;
  readonly address: string;
  readonly ports: readonly PortRow[];
}

const labelBytesMax = 63;

/** Returns the label of an endpoint: its hostname, its pod's name if `podNames` is set, or its address with dashes. */
export function endpointLabel(row: EndpointRow, podNames: boolean): string {
  if (row.hostname !== '') return row.hostname;
  if (podNames && row.pod !== '' && row.pod.length <= labelBytesMax) return row.pod;
  const dashed = row.address.replace(/[.:]/g, '-');
  // A label must not end with a dash: 2001:db8:: becomes 2001-db8--0.
  return dashed.endsWith('-') ? `${dashed}0` : dashed;
}

/** 172-16-1-2 -> 172.16.1.2, 2001-db8--1 -> 2001:db8::1 */
export function addressOfLabel(label: string): string {
  return /^[0-9]+(-[0-9]+){3}$/.test(label) ? label.replaceAll('-', '.') : label.replaceAll('-', ':');
}

export function serviceTargets(
  service: ServiceRow,
  endpoints: readonly EndpointRow[],
  zone: string,
  podNames: boolean,
): readonly ServiceTarget[] {
  const name = `${service.name}.${service.namespace}.svc.${zone}`;
  if (service.kind === 'cluster') return service.addresses.map((address) => ({ name, address, ports: service.ports }));
  return endpoints.map((row) => ({
    name: `${endpointLabel(row, podNames)}.${name}`,
    address: row.address,
    ports: row.ports,
  }));
}

function family(address: string): 'A' | 'AAAA' {
  return address.includes(':') ? 'AAAA' : 'A';
}

export function addressRecords(
  owner: string,
  type: 'A' | 'AAAA',
  addresses: readonly string[],
  ttl: number,
): readonly DnsRecord[] {
  return [...new Set(addresses)]
    .filter((address) => family(address) === type)
    .map((data) => ({ type, name: owner, ttl, data }));
}

/**
 * Returns an SRV record for each target name and port, all with the same weight, and the address records of the
 * targets.
 */
export function portRecords(
  owner: string,
  targets: readonly ServiceTarget[],
  ttl: number,
): { readonly answers: readonly DnsRecord[]; readonly additionals: readonly DnsRecord[] } {
  const rows = new Map<string, { readonly port: number; readonly target: string }>();
  for (const { name, ports } of targets)
    for (const { port } of ports) rows.set(`${name}:${port}`, { port, target: name });
  const weight = Math.max(1, Math.floor(100 / rows.size));
  const named = new Map(
    targets.filter(({ ports }) => ports.length > 0).map((target) => [`${target.name} ${target.address}`, target]),
  );
  return {
    answers: [...rows.values()].map((row) => ({
      type: 'SRV',
      name: owner,
      ttl,
      data: { priority: 0, weight, ...row },
    })),
    additionals: [...named.values()].map(({ name, address }) => ({ type: family(address), name, ttl, data: address })),
  };
}
