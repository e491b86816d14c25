/** What a tunnel adds to the host. It is fixed while root agrees to it, whatever the cluster's files say later. */
import { createHash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { parseCidr } from '../../../api/addresses.ts';
import { attempt } from '../../../base/errors.ts';
import { rangesOverlap } from '../../model/config/address-ranges.ts';
import { ipv6AddressOf, networkOf, tunnelAddressOf } from '../../model/contracts/topology.ts';
import type { CompleteSpec } from '../../model/settings/cluster-spec.ts';

export interface TunnelPlan {
  readonly stateDirectory: string;
  /** The node network. */
  readonly network: string;
  /** The host's addresses in it, with their prefixes. */
  readonly addresses: readonly string[];
  /** A further range to route, unless the host uses it. */
  readonly balancerRange?: string | undefined;
}

/** Returns the name of the host's link, which has the 15 characters that Linux allows. */
export function tunnelLinkOf(stateDirectory: string): string {
  const directory = attempt(() => realpathSync(stateDirectory)) ?? stateDirectory;
  return `cox${createHash('sha256').update(directory).digest('hex').slice(0, 12)}`;
}

/** An abstract socket leaves no file, and belongs to one network namespace, as the link does. */
export function tunnelSocketOf(stateDirectory: string): string {
  // The name fills the whole address, so it is the same whether or not the other side's runtime pads it.
  return `\0${tunnelLinkOf(stateDirectory)}-tunnel`.padEnd(108, '\0');
}

export function planTunnel(
  stateDirectory: string,
  { nodeNetwork, ipFamily, kindName }: Pick<CompleteSpec, 'nodeNetwork' | 'ipFamily' | 'kindName'>,
): TunnelPlan {
  const address = tunnelAddressOf(nodeNetwork);
  return {
    stateDirectory,
    network: networkOf(nodeNetwork),
    addresses: [`${address}/24`, ...(ipFamily === 'dual' ? [`${ipv6AddressOf(address)}/64`] : [])],
    // kind's network is a /16, so guides for MetalLB take the addresses from X.Y.255.200 on.
    balancerRange: kindName === undefined ? undefined : address.replace(/\d+\.\d+$/, '255.0/24'),
  };
}

/** Docker gives kind one of these two networks, so scripts have literal addresses of them. */
const kindNetworks = '172.18.0.0/15';

/**
 * Returns those of the load balancers' addresses that may get a route of their own. The cluster's owner chooses them, so
 * they must not take over any other of the host's destinations.
 */
export function routableAddresses(addresses: readonly unknown[], hostRoutes: readonly string[]): readonly string[] {
  const valid = addresses.filter((address): address is string => typeof address === 'string' && isIPv4(address));
  return [...new Set(valid)].filter(
    (address) => rangesOverlap(kindNetworks, `${address}/32`) && !conflictingRoute(`${address}/32`, hostRoutes),
  );
}

/** Returns a route that overlaps a range. A default route does not count, nor do a VPN's two halves of it. */
export function conflictingRoute(range: string, routes: readonly string[]): string | undefined {
  return routes.find((route) => (parseCidr(route)?.prefix ?? 0) > 1 && rangesOverlap(route, range));
}
