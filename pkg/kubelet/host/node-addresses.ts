import type { NetworkInterfaceInfo } from 'node:os';

type Family = 'IPv4' | 'IPv6';

export interface HostNetwork {
  readonly interfaces: Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;
  /** The kernel's tables, as in /proc/net/route and /proc/net/ipv6_route. */
  readonly routes: Readonly<Record<Family, string>>;
}

const unspecified = new Map<string, readonly Family[]>([
  ['', ['IPv4', 'IPv6']],
  ['0.0.0.0', ['IPv4', 'IPv6']],
  ['::', ['IPv6', 'IPv4']],
]);

/**
 * Returns the node's addresses: the requested ones, or else that of the default route's interface, or else the first
 * routable one. IPv4 is preferred unless `::` was requested.
 */
export function chooseAddresses(requested: readonly string[], network: HostNetwork): readonly string[] {
  const families = unspecified.get(requested[0] ?? '');
  if (families === undefined) return requested;
  const found = families.map((family) => addressOf(family, network)).find((address) => address !== undefined);
  return found === undefined ? [] : [found];
}

function addressOf(family: Family, { interfaces, routes }: HostNetwork): string | undefined {
  const of = (name: string): string | undefined =>
    interfaces[name]?.find((row) => row.family === family && !row.internal && !/^fe80:/i.test(row.address))?.address;
  return [...defaultDevices(family, routes[family]), ...Object.keys(interfaces)]
    .map(of)
    .find((address) => address !== undefined);
}

function defaultDevices(family: Family, table: string): readonly string[] {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  return family === 'IPv4'
    ? rows.filter((columns) => columns[1] === '00000000').map(([device = '']) => device)
    : rows.filter(([to = '', bits]) => /^0{32}$/.test(to) && bits === '00').map((columns) => columns.at(-1) ?? '');
}
