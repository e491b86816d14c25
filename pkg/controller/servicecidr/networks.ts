import { cidrContains, parseCidr } from '../../api/addresses.ts';
import { parseIp } from '../../base/ip-address.ts';
import type { IPAddress, ServiceCIDR } from '../../generated/types/networking-v1.ts';

/** Label of addresses that the API server's allocator manages; others are ignored here. */
const managedByLabel = 'ipaddress.kubernetes.io/managed-by';
const allocator = 'ipallocator.k8s.io';

export function isAllocated(address: IPAddress): boolean {
  return address.metadata.labels?.[managedByLabel] === allocator;
}

function cidrsOf(network: ServiceCIDR): readonly string[] {
  return network.spec?.cidrs ?? [];
}

/**
 * Returns whether the address can be allocated from the network: the network address and the IPv4 broadcast address
 * cannot.
 */
export function containsAddress(network: ServiceCIDR, address: string): boolean {
  return cidrsOf(network).some((text) => {
    const cidr = parseCidr(text);
    const bytes = parseIp(address);
    if (cidr === undefined || bytes === undefined || !cidrContains(cidr, address)) return false;
    const hostBits = bytes.length * 8 - cidr.prefix;
    const host = bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n) & ((1n << BigInt(hostBits)) - 1n);
    return host !== 0n && !(cidr.family === 'IPv4' && host === (1n << BigInt(hostBits)) - 1n);
  });
}

function contains(wide: string, narrow: string): boolean {
  const [outer, inner] = [parseCidr(wide), parseCidr(narrow)];
  if (outer === undefined || inner === undefined || outer.family !== inner.family) return false;
  return outer.prefix <= inner.prefix && cidrContains(outer, narrow.slice(0, narrow.indexOf('/')));
}

export function networksOverlap(left: ServiceCIDR, right: ServiceCIDR): boolean {
  return cidrsOf(left).some((one) => cidrsOf(right).some((two) => contains(one, two) || contains(two, one)));
}

/**
 * Returns whether a network can be deleted: other networks contain all of it, or contain every allocated address in it.
 * Example: 10.0.0.0/24 with 10.0.0.5 in use can be deleted while 10.0.0.0/16 exists, but not when it is the only
 * network.
 */
export function isDeletable(
  network: ServiceCIDR,
  all: readonly ServiceCIDR[],
  addresses: readonly IPAddress[],
): boolean {
  const others = all.filter(({ metadata }) => metadata.name !== network.metadata.name);
  if (cidrsOf(network).every((text) => others.some((other) => cidrsOf(other).some((wide) => contains(wide, text)))))
    return true;
  return !addresses.some((address) => {
    const ip = address.metadata.name ?? '';
    return isAllocated(address) && containsAddress(network, ip) && !others.some((other) => containsAddress(other, ip));
  });
}
