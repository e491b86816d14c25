import { networkInterfaces } from 'node:os';
import { readValue } from './proc.ts';

/** An IPv4 address of the host, with the network of its interface. */
export interface HostAddress {
  readonly device: string;
  readonly address: string;
  readonly cidr: string;
}

/**
 * Returns the destinations in /proc/net/fib_trie. Unlike /proc/net/route, that file also has the policy routing tables,
 * which VPN clients use. A line with an address is followed by a line for each of its prefixes:
 *
 *   |-- 192.168.1.0
 *      /24 link UNICAST
 */
export function parseRouteTrie(text: string): readonly string[] {
  const routes = new Set<string>();
  let address = '';
  for (const line of text.split('\n')) {
    address = /\|-- ([\d.]+)$/.exec(line)?.[1] ?? address;
    const prefix = /^\s+(\/\d+) \S+ UNICAST/.exec(line)?.[1];
    if (prefix !== undefined) routes.add(address + prefix);
  }
  return [...routes];
}

/** Returns the device of the preferred default route in /proc/net/route. */
export function parseDefaultDevice(text: string): string | undefined {
  const defaults = [...text.matchAll(/^(\S+)\t00000000\t(?:\S+\t){4}(\d+)\t00000000\t/gm)];
  return defaults.sort((a, b) => Number(a[2]) - Number(b[2]))[0]?.[1];
}

/** Returns the host's IPv4 addresses except 127.0.0.0/8, starting with those on the device of its default route. */
export function hostAddresses(): readonly HostAddress[] {
  const preferred = parseDefaultDevice(readValue('/proc/net/route'));
  const rank = (device: string): number => (device === preferred ? 0 : device === 'lo' ? 2 : 1);
  return Object.entries(networkInterfaces())
    .sort(([a], [b]) => rank(a) - rank(b))
    .flatMap(([device, rows = []]) =>
      rows.flatMap(({ family, address, cidr }) =>
        family === 'IPv4' && !address.startsWith('127.') ? [{ device, address, cidr: cidr ?? `${address}/32` }] : [],
      ),
    );
}

/** Returns the IPv4 networks that the host is on, or has a route to. Only Linux reports the routes. */
export function hostRoutes(): readonly string[] {
  return [...parseRouteTrie(readValue('/proc/net/fib_trie')), ...hostAddresses().map(({ cidr }) => cidr)];
}
