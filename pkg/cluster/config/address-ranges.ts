import { cidrContains, formatIp, parseCidr } from '../../api/addresses.ts';
import { podNetworkCidr } from '../contracts/topology.ts';
import { lastArg, type ComponentSettings } from './component-settings.ts';

/** An address range, and what it is used for, as messages name it. */
export interface NamedRange {
  readonly cidr: string;
  readonly use: string;
}

export interface RangeSettings extends ComponentSettings {
  readonly podNetworkCidr?: string | undefined;
}

export const defaultServiceCidr = '10.96.0.0/12';

/** Neither pods, Services nor nodes can have these addresses. */
export const specialRanges: readonly NamedRange[] = [
  { cidr: '0.0.0.0/8', use: 'the reserved range' },
  { cidr: '127.0.0.0/8', use: 'the loopback range' },
  { cidr: '169.254.0.0/16', use: 'the link-local range' },
  { cidr: '224.0.0.0/4', use: 'the multicast range' },
  { cidr: '255.255.255.255/32', use: 'the broadcast address' },
];

export function rangesOverlap(first: string, second: string): boolean {
  const [a, b] = [parseCidr(first), parseCidr(second)];
  if (a === undefined || b === undefined) return false;
  return cidrContains(a, formatIp(b.bytes)) || cidrContains(b, formatIp(a.bytes));
}

const ipv4Of = (list: string | undefined): string | undefined => list?.split(',').find((cidr) => !cidr.includes(':'));

/** Returns the IPv4 range from which nodes get their pod ranges. */
export function podRangeOf(settings: RangeSettings): string {
  const ofFlag = ipv4Of(lastArg(settings, 'kube-controller-manager', 'cluster-cidr'));
  return ofFlag ?? settings.podNetworkCidr ?? podNetworkCidr;
}

export function serviceRangeOf(settings: ComponentSettings): string {
  return ipv4Of(lastArg(settings, 'kube-apiserver', 'service-cluster-ip-range')) ?? defaultServiceCidr;
}
