import { cidrContains, formatNetwork, parseCidr } from '../../../api/addresses.ts';
import { formatIp } from '../../../base/ip-address.ts';
import { OptionError } from '../../../base/option-error.ts';
import { podNetworkCidr } from '../contracts/topology.ts';
import { lastArg, type ComponentSettings } from './component-settings.ts';

/** An address range, and what it is used for, as messages name it. */
export interface NamedRange {
  readonly cidr: string;
  readonly use: string;
}

export interface RangeSettings extends ComponentSettings {
  /** An IPv4 range, optionally followed by a comma and an IPv6 range. So is `serviceCidr`. */
  readonly podNetworkCidr?: string | undefined;
  readonly serviceCidr?: string | undefined;
  /** An IPv6 range in either of the other fields implies `dual`. */
  readonly ipFamily?: 'ipv4' | 'dual' | undefined;
}

/** The ranges of pods and Services. Each has an IPv4 range and then, in a dual-stack cluster, an IPv6 range. */
export interface ClusterRanges {
  readonly pods: readonly [ipv4: string, ...ipv6: string[]];
  readonly services: readonly [ipv4: string, ...ipv6: string[]];
}

export const defaultServiceCidr = '10.96.0.0/12';
/** These are kind's defaults. */
const defaultIpv6Ranges = { pods: 'fd00:10:244::/56', services: 'fd00:10:96::/112' };

/** Neither pods, Services nor nodes can have these addresses. */
export const specialRanges: readonly NamedRange[] = [
  { cidr: '0.0.0.0/8', use: 'the reserved range' },
  { cidr: '127.0.0.0/8', use: 'the loopback range' },
  { cidr: '169.254.0.0/16', use: 'the link-local range' },
  { cidr: '224.0.0.0/4', use: 'the multicast range' },
  { cidr: '255.255.255.255/32', use: 'the broadcast address' },
  { cidr: '::/8', use: 'the reserved range' },
  { cidr: 'fe80::/10', use: 'the link-local range' },
  { cidr: 'ff00::/8', use: 'the multicast range' },
];

export function rangesOverlap(first: string, second: string): boolean {
  const [a, b] = [parseCidr(first), parseCidr(second)];
  if (a === undefined || b === undefined) return false;
  return cidrContains(a, formatIp(b.bytes)) || cidrContains(b, formatIp(a.bytes));
}

export const isIpv6 = (cidr: string): boolean => cidr.includes(':');

/**
 * Validates an IPv4 range that an IPv6 range may follow, and returns the list without host bits. `subject` starts the
 * message of the OptionError.
 */
export function parseRangeList(text: string, subject = ''): string {
  const cidrs = text.split(',').map((cidr) => parseCidr(cidr.trim()));
  const families = cidrs.map((cidr) => cidr?.family ?? 'invalid').join();
  if (families === 'IPv4' || families === 'IPv4,IPv6')
    return cidrs.flatMap((cidr) => (cidr ? formatNetwork(cidr) : [])).join();
  const problem =
    families === 'IPv6'
      ? 'has no IPv4 range; IPv6-only clusters are not supported, so put one before it for a dual-stack cluster'
      : families === 'IPv6,IPv4'
        ? 'must start with the IPv4 range, because the control plane uses IPv4'
        : 'is not an IPv4 range such as 10.244.0.0/16, or an IPv4 and an IPv6 range with a comma between them';
  throw new OptionError(`${subject}"${text}" ${problem}`);
}

/** Returns the last value of a flag in a command line or a manifest, if it is a list of ranges. */
export function lastRangeFlag(text: string, name: string): string | undefined {
  const value = [...text.matchAll(new RegExp(`(?:^|[\\s'"])--${name}=([^\\s'"]+)`, 'g'))].at(-1)?.[1];
  return value?.split(',').every((cidr) => parseCidr(cidr) !== undefined) === true ? value : undefined;
}

/** Returns the ranges of a cluster that is created with these settings. A component's flag overrides a setting. */
export function rangesOf(settings: RangeSettings): ClusterRanges {
  const [pods = [], services = []] = [
    lastArg(settings, 'kube-controller-manager', 'cluster-cidr') ?? settings.podNetworkCidr,
    lastArg(settings, 'kube-apiserver', 'service-cluster-ip-range') ?? settings.serviceCidr,
  ].map((list) => list?.split(','));
  const isDual = settings.ipFamily === 'dual' || [...pods, ...services].some(isIpv6);
  const complete = (given: readonly string[], ipv4: string, ipv6: string): ClusterRanges['pods'] => [
    given.find((cidr) => !isIpv6(cidr)) ?? ipv4,
    ...(isDual ? [given.find(isIpv6) ?? ipv6] : []),
  ];
  return {
    pods: complete(pods, podNetworkCidr, defaultIpv6Ranges.pods),
    services: complete(services, defaultServiceCidr, defaultIpv6Ranges.services),
  };
}

export const isDualStack = ({ pods }: ClusterRanges): boolean => pods.length > 1;
export const allRanges = ({ pods, services }: ClusterRanges): readonly string[] => [...pods, ...services];
