/** Checks the address ranges of a cluster against each other. Each rule returns the cause and a fix. */
import { advice, type Advice, setting } from '../../../base/advice.ts';
import { parseCidr } from '../../../api/addresses.ts';
import {
  allRanges,
  isDualStack,
  rangesOf,
  rangesOverlap,
  specialRanges,
  type NamedRange,
} from '../config/address-ranges.ts';
import { lastArg } from '../config/component-settings.ts';
import { chooseNodeNetwork } from '../config/node-network.ts';
import { ipv6NetworkOf } from '../contracts/topology.ts';
import { type ClusterSpec, hasSetting } from './cluster-spec.ts';
import { driverTraits } from '../contracts/driver-features.ts';

function driverRanges({ driver, runtime }: ClusterSpec): readonly NamedRange[] {
  if (runtime === 'docker') return [{ cidr: '172.17.0.0/16', use: "the bridge of the nodes' Docker" }];
  return (driver && driverTraits[driver].ownRanges) ?? [];
}

const named = (cidrs: readonly string[], use: string): readonly NamedRange[] => cidrs.map((cidr) => ({ cidr, use }));
const podRanges = (spec: ClusterSpec): readonly NamedRange[] => named(rangesOf(spec).pods, 'the pod range');
const serviceRanges = (spec: ClusterSpec): readonly NamedRange[] => named(rangesOf(spec).services, 'the Service range');

function nodeRanges(spec: ClusterSpec, network = spec.nodeNetwork): readonly NamedRange[] {
  if (network === undefined) return [];
  return named([network, ...(isDualStack(rangesOf(spec)) ? [ipv6NetworkOf(network)] : [])], 'the node network');
}

function overlap(spec: ClusterSpec, ranges: readonly NamedRange[], others: readonly NamedRange[]): string | undefined {
  for (const own of ranges) {
    const found = [...specialRanges, ...driverRanges(spec), ...others].find(({ cidr }) =>
      rangesOverlap(own.cidr, cidr),
    );
    if (found !== undefined) return `${own.use} ${own.cidr} overlaps ${found.use} ${found.cidr}`;
  }
  return undefined;
}

/** Returns a node network that conflicts with neither the settings nor the host's routes. */
export function freeNodeNetwork(spec: ClusterSpec, hostRoutes: readonly string[]): string {
  return chooseNodeNetwork([...allRanges(rangesOf(spec)), ...driverRanges(spec).map(({ cidr }) => cidr)], hostRoutes);
}

/** Returns a warning for each range of a cluster that hides a network of the host from the pods. */
export function hiddenHostNetworks(spec: ClusterSpec, hostRoutes: readonly string[]): readonly string[] {
  const networks = hostRoutes.filter((route) => (parseCidr(route)?.prefix ?? 0) >= 8);
  return [...nodeRanges(spec), ...podRanges(spec), ...serviceRanges(spec)].flatMap(({ cidr, use }) => {
    const hidden = networks.find((route) => rangesOverlap(route, cidr));
    return hidden === undefined
      ? []
      : `${use} ${cidr} overlaps the host's network ${hidden}; pods cannot reach those addresses`;
  });
}

const podRangeFix = advice`create the cluster with another range, such as ${setting('pod-network-cidr', '10.244.0.0/16')} (podSubnet in a kind file)`;

/** The prefixes that kubeadm accepts. */
const servicePrefixes = [
  [12, 28],
  [108, 124],
] as const;

export function serviceRangeConflict(spec: ClusterSpec): Advice | undefined {
  const [size] = rangesOf(spec).services.flatMap((cidr, index) => {
    const [prefix, [least, most] = servicePrefixes[0]] = [parseCidr(cidr)?.prefix ?? 0, servicePrefixes[index]];
    return prefix < least || prefix > most ? `"${cidr}" is not a range of /${least} to /${most}` : [];
  });
  const problem = size ?? overlap(spec, serviceRanges(spec), []);
  const isFlag = lastArg(spec, 'kube-apiserver', 'service-cluster-ip-range') !== undefined;
  const source = isFlag
    ? '--service-cluster-ip-range'
    : advice`${setting('service-cidr')} (serviceSubnet in a kind file)`;
  return problem && advice`${source}: ${problem}; choose another range, such as 10.96.0.0/16`;
}

export function podRangeOverlap(spec: ClusterSpec): Advice | undefined {
  const problem = overlap(spec, podRanges(spec), serviceRanges(spec));
  return problem && advice`${problem}; ${podRangeFix}`;
}

export function nodeNetworkConflict(spec: ClusterSpec): Advice | undefined {
  const problem = overlap(spec, nodeRanges(spec), [...podRanges(spec), ...serviceRanges(spec)]);
  return (
    problem && advice`${problem}; create the cluster with another range, or with another ${setting('node-network')}`
  );
}

export function ipFamilyConflict(spec: ClusterSpec): Advice | undefined {
  const isDual = isDualStack(rangesOf(spec));
  if (isDual && spec.ipFamily === 'ipv4')
    return advice`${setting('ip-family', 'ipv4')}: an IPv6 range needs ${setting('ip-family', 'dual')}`;
  return isDual && lastArg(spec, 'kube-controller-manager', 'node-cidr-mask-size') !== undefined
    ? 'kube-controller-manager: a dual-stack cluster needs --node-cidr-mask-size-ipv4 instead of --node-cidr-mask-size'
    : undefined;
}

/** The default size of a node's pod range, and the longest prefix that leaves addresses for pods. */
const nodeMasks = { IPv4: [24, 29], IPv6: [64, 125] } as const;

export function podRangeSize(spec: ClusterSpec, nodes: number): Advice | undefined {
  const flag = (name: string): string | undefined => lastArg(spec, 'kube-controller-manager', name);
  // Another pod network may allocate addresses itself.
  const isOwnNetwork = spec.disable?.includes('node-network') !== true;
  if (flag('allocate-node-cidrs') === 'false')
    return isOwnNetwork
      ? advice`--allocate-node-cidrs=false: the pod network needs them; add ${setting('disable', 'node-network')}`
      : undefined;
  for (const cidr of rangesOf(spec).pods) {
    const { prefix, family } = parseCidr(cidr) ?? {};
    if (prefix === undefined || family === undefined)
      return advice`--cluster-cidr: "${cidr}" is not a range; ${podRangeFix}`;
    const [[usual, longest], name] = [nodeMasks[family], `node-cidr-mask-size-${family.toLowerCase()}`];
    const mask = Number(flag(name) ?? flag('node-cidr-mask-size') ?? usual);
    if (mask < prefix || mask > Math.min(prefix + 16, longest))
      return `the pod range ${cidr} cannot be divided into a /${mask} for each node; change the range, or --${name} of kube-controller-manager`;
    const count = 2 ** (mask - prefix);
    if (nodes > count && isOwnNetwork)
      return advice`the pod range ${cidr} is too small for ${nodes} nodes: each node needs a /${mask}, and it has ${count}; use fewer workers, or ${podRangeFix}`;
  }
  return undefined;
}

export function vagrantNetworkConflict(spec: ClusterSpec): Advice | undefined {
  if (!hasSetting(spec, 'vagrantNetwork') || spec.vagrantNetwork === undefined) return undefined;
  const cidr = `${spec.vagrantNetwork}.0/24`;
  const problem =
    parseCidr(cidr)?.family === 'IPv4'
      ? overlap(spec, nodeRanges(spec, cidr), [...podRanges(spec), ...serviceRanges(spec)])
      : `"${spec.vagrantNetwork}" is not three octets`;
  return problem && advice`${setting('network')}: ${problem}; choose another network, such as 192.168.56`;
}
