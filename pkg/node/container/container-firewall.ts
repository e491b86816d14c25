import { rangesOverlap, type ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { egressFilterRules } from '../../cluster/model/config/egress-rules.ts';

export interface ContainerUplink {
  readonly ranges: ClusterRanges;
  /** The address of host.docker.internal, if the engine defines that name. */
  readonly hostAddress: string | undefined;
  /** Whether that address leads to the host's loopback interface. */
  readonly reachesHostLoopback: boolean;
}

/** Podman gives the host this link-local address. */
const podmanHostAddress = '169.254.1.2';
const isReply = '-m conntrack --ctdir REPLY';

/** The pod range can contain the host's address, as 192.168.0.0/16 does that of Docker Desktop. */
export function isHostInPodRange({ ranges, hostAddress }: ContainerUplink): boolean {
  return hostAddress !== undefined && rangesOverlap(ranges.pods[0], `${hostAddress}/32`);
}

/** Returns the input of `iptables-restore --noflush`. `route_pods` of deploy/node/network.sh must have run. */
export function containerFirewallRules(uplink: ContainerUplink): string {
  const { hostAddress, reachesHostLoopback } = uplink;
  // Some clouds and Podman have their DNS server at a link-local address.
  const exceptions = [isReply, '-p udp --dport 53', '-p tcp --dport 53'];
  if (hostAddress === podmanHostAddress) exceptions.push(`-d ${hostAddress}`);
  const filter = [
    ...egressFilterRules({ device: 'eth+', exceptions, rejectedRanges: [] }),
    // A client of a published port can have an address in the Service range.
    `-I COXSWAIN-GUARD ${isReply} -j RETURN`,
  ];
  // Only pods are kept from the host's loopback. The node itself may need a proxy there.
  if (reachesHostLoopback && hostAddress !== undefined) filter.push(`-A FORWARD -d ${hostAddress} -j REJECT`);
  const nat = isHostInPodRange(uplink) ? [`-A POSTROUTING -d ${hostAddress} -j MASQUERADE`] : [];
  return ['*filter', ...filter, 'COMMIT', '*nat', ...nat, 'COMMIT\n'].join('\n');
}

/** Returns the nft commands that reject connections through a gateway. Other containers are reached directly. */
export function gatewayRejection(family: 'ip' | 'ip6', gateway: string): string {
  const table = `${family} coxswain-offline`;
  const chains = ['output', 'forward'].flatMap((hook) => [
    `add chain ${table} ${hook} { type filter hook ${hook} priority 0; }`,
    `add rule ${table} ${hook} ct direction original rt ${family} nexthop ${gateway} reject`,
  ]);
  return [`add table ${table}`, ...chains].join('; ');
}
