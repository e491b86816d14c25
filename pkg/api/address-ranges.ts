import { formatIp, type IpFamily, parseIp } from '../base/ip-address.ts';
import { parseCidr } from './addresses.ts';

/** Addresses from `first` to `last`, both included. */
export interface AddressRange {
  readonly first: bigint;
  readonly last: bigint;
}

const bitsOf = { IPv4: 32, IPv6: 128 } as const;

/** Returns the range of a CIDR block of this family; undefined for one of the other family. */
function rangeOf(cidr: string, family: IpFamily): AddressRange | undefined {
  const parsed = parseCidr(cidr);
  if (parsed?.family !== family) return undefined;
  const size = 1n << BigInt(bitsOf[family] - parsed.prefix);
  const address = valueOf(parsed.bytes);
  const first = address - (address % size);
  return { first, last: first + size - 1n };
}

function without(range: AddressRange, hole: AddressRange): readonly AddressRange[] {
  if (hole.last < range.first || hole.first > range.last) return [range];
  return [
    { first: range.first, last: hole.first - 1n },
    { first: hole.last + 1n, last: range.last },
  ].filter(({ first, last }) => first <= last);
}

/** Merges overlapping or adjacent ranges, because kernel sets accept only disjoint ones. */
function joined(ranges: readonly AddressRange[]): readonly AddressRange[] {
  const result: AddressRange[] = [];
  for (const range of [...ranges].sort((a, b) => (a.first < b.first ? -1 : a.first > b.first ? 1 : 0))) {
    const before = result.at(-1);
    if (before === undefined || range.first > before.last + 1n) result.push(range);
    else if (range.last > before.last) result[result.length - 1] = { first: before.first, last: range.last };
  }
  return result;
}

export interface IpBlock {
  readonly cidr: string;
  readonly except?: readonly string[] | undefined;
}

/** Returns the addresses of one family that are in at least one block and not in the exceptions of that block. */
export function blockRanges(blocks: readonly IpBlock[], family: IpFamily): readonly AddressRange[] {
  return joined(
    blocks.flatMap(({ cidr, except = [] }) => {
      const whole = rangeOf(cidr, family);
      if (whole === undefined) return [];
      return except
        .map((hole) => rangeOf(hole, family))
        .reduce<readonly AddressRange[]>(
          (rest, hole) => (hole === undefined ? rest : rest.flatMap((range) => without(range, hole))),
          [whole],
        );
    }),
  );
}

export function addressText(address: bigint, family: IpFamily): string {
  const bits = bitsOf[family];
  return formatIp(Array.from({ length: bits / 8 }, (_, i) => Number((address >> BigInt(bits - 8 - i * 8)) & 255n)));
}

/** Writes FIRST-LAST, or one address. */
export function formatRange({ first, last }: AddressRange, family: IpFamily): string {
  return first === last ? addressText(first, family) : `${addressText(first, family)}-${addressText(last, family)}`;
}

const valueOf = (bytes: readonly number[]): bigint => bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);

/** Reads FIRST-LAST, a CIDR block or one address; undefined for any other string. */
export function parseRange(text: string): (AddressRange & { readonly family: IpFamily }) | undefined {
  const [from = '', to = from] = text.split('-').map((part) => part.trim());
  if (from.includes('/')) {
    const cidr = to === from ? parseCidr(from) : undefined;
    const range = cidr === undefined ? undefined : rangeOf(from, cidr.family);
    return cidr === undefined || range === undefined ? undefined : { ...range, family: cidr.family };
  }
  const [first, last] = [parseIp(from), parseIp(to)];
  if (first === undefined || first.length !== last?.length || valueOf(first) > valueOf(last)) return undefined;
  return { first: valueOf(first), last: valueOf(last), family: first.length === 4 ? 'IPv4' : 'IPv6' };
}
