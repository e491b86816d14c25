import { advice, setting } from '../../../base/advice.ts';
import { parseCidr } from '../../../api/addresses.ts';
import { OptionError } from '../../../base/option-error.ts';
import { rangesOverlap } from './address-ranges.ts';

/**
 * The first two octets of the candidates, in order of preference. The last block is reserved for benchmarks, and serves
 * hosts whose VPN routes all private ranges.
 */
const blocks = ['192.168', '10.213', '172.29', '198.18'];
/**
 * Home routers use low numbers. They are avoided even if the host has no route there, because a laptop moves and a
 * virtual machine reaches its LAN through the default route.
 */
const firstSubnet = 213;
const subnetsPerBlock = 40;

const candidates = blocks.flatMap((block) =>
  Array.from({ length: subnetsPerBlock }, (_, index) => `${block}.${firstSubnet + index}.0/24`),
);

/**
 * Returns a /24 for the nodes of a new cluster that overlaps neither `reserved` nor the host's `routes`. If the routes
 * cover every candidate, as a default route does, it picks one that only the least specific route covers.
 */
export function chooseNodeNetwork(reserved: readonly string[], routes: readonly string[]): string {
  const longestMatch = (network: string): number =>
    routes.reduce(
      (most, cidr) => (rangesOverlap(cidr, network) ? Math.max(most, parseCidr(cidr)?.prefix ?? 0) : most),
      0,
    );
  let best: { readonly network: string; readonly match: number } | undefined;
  for (const network of candidates) {
    if (reserved.some((cidr) => rangesOverlap(cidr, network))) continue;
    const match = longestMatch(network);
    // Two routes of /1 are how a VPN overrides the default route.
    if (match <= 1) return network;
    if (best === undefined || match < best.match) best = { network, match };
  }
  if (best === undefined)
    throw new OptionError(
      advice`cannot find a free network for the nodes; choose a /24 with ${setting('node-network')}`,
    );
  return best.network;
}
