import { parseCidr, canonicalIp } from '../../api/addresses.ts';
import { must } from '../../base/assert.ts';
import { type IpFamily, parseIp } from '../../base/ip-address.ts';
import { randomInt, type Random } from '../../base/random.ts';

const prefixMinIpv6 = 64;

/** The usable addresses of one service network: all but the first and the last for IPv4, all but the first for IPv6. */
export class ServiceRange {
  readonly text: string;
  readonly family: IpFamily;
  readonly #base: bigint;
  /** The usable addresses have the offsets 1 to size. */
  readonly size: bigint;
  constructor(text: string) {
    const cidr = must(parseCidr(text), `--service-cluster-ip-range: ${text} is not a network`);
    this.text = text;
    this.family = cidr.family;
    const bits = BigInt(cidr.bytes.length * 8 - cidr.prefix);
    this.#base = (number(cidr.bytes) >> bits) << bits;
    const usable = (1n << bits) - (cidr.family === 'IPv4' ? 2n : 1n);
    // 2^62 addresses suffice for every cluster.
    this.size = usable > 1n << 62n ? 1n << 62n : usable;
  }
  contains(address: string): boolean {
    const bytes = parseIp(address);
    if (bytes === undefined || (bytes.length === 4) !== (this.family === 'IPv4')) return false;
    const offset = number(bytes) - this.#base;
    return offset >= 1n && offset <= this.size;
  }
  /** Returns the address at an offset: 1 to size for usable addresses, 0 for that of the network. */
  at(offset: bigint): string {
    const value = this.#base + offset;
    const length = this.family === 'IPv4' ? 4 : 16;
    const bytes = Array.from({ length }, (_, index) => Number((value >> BigInt(8 * (length - 1 - index))) & 0xffn));
    if (length === 4) return bytes.join('.');
    const groups = Array.from({ length: 8 }, (_, index) =>
      (((bytes[index * 2] ?? 0) << 8) | (bytes[index * 2 + 1] ?? 0)).toString(16),
    );
    return must(canonicalIp(groups.join(':')), 'the range contains only valid addresses');
  }
  /**
   * Returns every usable address once, starting at a random place in the upper part of the range. The lower part is for
   * addresses that users choose themselves, and is used last. It is a sixteenth of the range, from 16 to 256 addresses.
   */
  *candidates(random: Random): Generator<string> {
    const sixteenth = this.size / 16n;
    const band = sixteenth < 16n ? (this.size < 16n ? 0n : 16n) : sixteenth > 256n ? 256n : sixteenth;
    const upper = this.size - band;
    const start =
      upper > 0n
        ? BigInt(
            randomInt(
              random,
              0,
              Number(upper > BigInt(Number.MAX_SAFE_INTEGER) ? BigInt(Number.MAX_SAFE_INTEGER) : upper),
            ),
          )
        : 0n;
    for (let i = 0n; i < upper; i++) yield this.at(band + 1n + ((start + i) % upper));
    for (let i = 1n; i <= band; i++) yield this.at(i);
  }
}

/** Parses --service-cluster-ip-range: one network, or one per IP family. Throws for an invalid value. */
export function parseServiceRanges(texts: readonly string[]): readonly ServiceRange[] {
  const flag = '--service-cluster-ip-range';
  if (texts.length === 0) throw new Error(`${flag} must contain at least one valid cidr`);
  if (texts.length > 2) throw new Error(`${flag} must not contain more than two entries`);
  const ranges = texts.map((text) => {
    const cidr = parseCidr(text);
    if (cidr === undefined)
      throw new Error(`${flag}: ${text} is not a network, such as 10.96.0.0/12 or fd00:10:96::/112`);
    if (cidr.family === 'IPv6' && cidr.prefix < prefixMinIpv6)
      throw new Error(
        `specified ${flag} is too large; for 128-bit addresses, the mask must be >= ${String(prefixMinIpv6)}`,
      );
    return new ServiceRange(text);
  });
  if (ranges.length === 2 && ranges[0]?.family === ranges[1]?.family)
    throw new Error(`${flag}[0] and ${flag}[1] must be of different IP family`);
  return ranges;
}

function number(bytes: readonly number[]): bigint {
  return bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}
