import { parseCidr } from '../../api/addresses.ts';
import { type IpFamily, ipFamily } from '../../base/ip-address.ts';
import type { Node } from '../../generated/types/core-v1.ts';

export interface NodeRoute {
  /** The pod range of another node. */
  readonly destination: string;
  /** The address of that node. */
  readonly gateway: string;
  /** Whether packets are encapsulated in VXLAN, because the node cannot be a next hop. */
  readonly tunnel: boolean;
}

/** The VXLAN device. It takes the remote end from the route, so it needs no per-node entry. */
export const tunnelDevice = 'coxswain-vxlan';
/** The VXLAN-GPE port. This mode encapsulates IP packets without an Ethernet header. */
const tunnelPort = 4790;
const tunnelId = 158;
/** The encapsulation overhead per packet, assuming IPv6 between the nodes. */
export const tunnelOverhead = 56;

/** Returns the `ip -batch` commands that create the device. */
export const tunnelCommands = (mtu: number): string =>
  `link add ${tunnelDevice} mtu ${mtu} type vxlan dstport ${tunnelPort} external gpe\nlink set ${tunnelDevice} up\n`;

/**
 * Returns the routes that this node needs: one to every other node's pod range, through that node's address. `isDirect`
 * reports whether an address is on a directly connected network.
 */
export function desiredRoutes(
  nodes: readonly Node[],
  self: string,
  isDirect: (address: string) => boolean = () => true,
): readonly NodeRoute[] {
  return nodes
    .filter((node) => node.metadata.name !== self)
    .flatMap((node) =>
      podRanges(node).flatMap((destination) => {
        const sameFamily = internalAddress(node, parseCidr(destination)?.family);
        const gateway = sameFamily ?? internalAddress(node);
        if (gateway === undefined) return [];
        return [{ destination, gateway, tunnel: sameFamily === undefined || !isDirect(gateway) }];
      }),
    );
}

export function podRanges(node: Node): readonly string[] {
  if (node.spec.podCIDRs !== undefined && node.spec.podCIDRs.length > 0) return node.spec.podCIDRs;
  return node.spec.podCIDR === undefined || node.spec.podCIDR === '' ? [] : [node.spec.podCIDR];
}

/** Returns a node's first internal address, of this family if one is given. */
export function internalAddress(node: Node, family?: IpFamily): string | undefined {
  return node.status.addresses?.find(
    ({ type, address }) => type === 'InternalIP' && (family === undefined || ipFamily(address) === family),
  )?.address;
}

/**
 * Returns the lines for `ip -batch` that change `current` to `desired`; empty if they are equal. Affects only routes
 * with our protocol number.
 */
export function routeChanges(
  current: readonly NodeRoute[],
  desired: readonly NodeRoute[],
  protocol: number,
): readonly string[] {
  const same = (a: NodeRoute, b: NodeRoute): boolean =>
    a.destination === b.destination && a.gateway === b.gateway && a.tunnel === b.tunnel;
  const stale = current.filter((route) => !desired.some((other) => other.destination === route.destination));
  const fresh = desired.filter((route) => !current.some((other) => same(route, other)));
  const path = ({ gateway, tunnel }: NodeRoute): string =>
    tunnel
      ? `encap ${gateway.includes(':') ? 'ip6' : 'ip'} id ${tunnelId} dst ${gateway} dev ${tunnelDevice}`
      : `via ${gateway}`;
  return [
    ...stale.map((route) => `route del ${route.destination} proto ${protocol}`),
    ...fresh.map((route) => `route replace ${route.destination} ${path(route)} proto ${protocol}`),
  ];
}

/** Parses the output of `ip route show proto N`. */
export function parseRoutes(text: string): readonly NodeRoute[] {
  return [...text.matchAll(/^(\S+)\s+(?:via (\S+)|encap ip6? .*?dst (\S+))/gm)].map((match) => ({
    destination: match[1] as string,
    gateway: (match[2] ?? match[3]) as string,
    tunnel: match[2] === undefined,
  }));
}

/**
 * Parses the output of `ip -o route get` for several addresses, and reports whether each is reached without a gateway.
 * Addresses without a route are absent:
 *
 *   192.168.1.102 dev eth0 src 192.168.1.101 uid 0 \    cache
 *   fd00::2 from :: via fe80::1 dev eth0 proto ra src fd00::1 metric 1024 pref medium
 */
export function directAddresses(text: string): ReadonlyMap<string, boolean> {
  const rows = [...text.matchAll(/^(?:local )?([0-9a-f.:]+) (.*)$/gm)];
  return new Map(rows.map(([, address = '', path = '']) => [address, !/(?:^| )via /.test(path)]));
}
