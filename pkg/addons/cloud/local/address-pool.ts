import { canonicalIp } from '../../../api/addresses.ts';
import { addressText, parseRange, type AddressRange } from '../../../api/address-ranges.ts';
import { type IpFamily, ipFamily } from '../../../base/ip-address.ts';
import { BalancerError } from '../provider.ts';

export interface PoolRange extends AddressRange {
  readonly family: IpFamily;
}

/** Parses a list like "192.168.1.200-192.168.1.250, 10.1.0.0/28, fd00::100". Throws BalancerError. */
export function parsePool(text: string): readonly PoolRange[] {
  return text
    .split(/[,\n]/)
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map((part) => {
      const range = parseRange(part);
      if (range === undefined)
        throw new BalancerError(`invalid pool entry "${part}": expected FIRST-LAST, a CIDR or an address`);
      return range;
    });
}

export function poolHas(pool: readonly PoolRange[], address: string): boolean {
  const range = parseRange(address);
  return (
    range !== undefined &&
    pool.some(({ family, first, last }) => family === range.family && first <= range.first && range.last <= last)
  );
}

export interface AddressClaim {
  /** The Service's IP families, in order. */
  readonly families: readonly IpFamily[];
  /** Its current addresses. */
  readonly current: readonly string[];
  /** `spec.loadBalancerIP` */
  readonly requestedAddress: string | undefined;
}

/**
 * Returns one address for each of the Service's families that the pool has: the requested one, or else the current one,
 * or else the lowest free one. Throws BalancerError if there is none.
 */
export function allocateAddresses(
  pool: readonly PoolRange[],
  claim: AddressClaim,
  taken: ReadonlySet<string>,
): readonly string[] {
  const requested = claim.requestedAddress === undefined ? undefined : canonicalIp(claim.requestedAddress);
  if (claim.requestedAddress !== undefined && (requested === undefined || !poolHas(pool, requested)))
    throw new BalancerError(`the address ${claim.requestedAddress} is not in the pool`);
  if (requested !== undefined && taken.has(requested))
    throw new BalancerError(`the address ${requested} belongs to another Service`);
  const found = claim.families.flatMap((family) => {
    if (requested !== undefined && ipFamily(requested) === family) return [requested];
    const current = claim.current.find((address) => ipFamily(address) === family);
    if (current !== undefined && poolHas(pool, current) && !taken.has(current)) return [current];
    return lowestFree(pool, family, taken) ?? [];
  });
  if (found.length > 0) return found;
  const has = pool.some(({ family }) => claim.families.includes(family));
  throw new BalancerError(
    has ? 'all addresses of the pool are taken' : `the pool has no ${claim.families.join(' or ')} address`,
  );
}

function lowestFree(pool: readonly PoolRange[], family: IpFamily, taken: ReadonlySet<string>): string | undefined {
  // The number of iterations is bounded by the number of allocated addresses, not by the size of the range.
  for (const range of pool.filter((row) => row.family === family))
    for (let value = range.first; value <= range.last; value++) {
      const address = addressText(value, family);
      if (!taken.has(address)) return address;
    }
  return undefined;
}
