import { parseCidr } from '../../api/addresses.ts';
import { formatIp } from '../../base/ip-address.ts';

/** A range of addresses as a number and a prefix length. */
export interface CidrBlock {
  readonly base: bigint;
  readonly prefix: number;
  /** 32 or 128. */
  readonly bits: 32 | 128;
}

export class CidrError extends Error {
  override readonly name = 'CidrError';
  readonly code = 'BAD_CIDR';
}

/** Parses a CIDR such as `172.16.0.0/16`, ignoring host bits. Throws CidrError if it is invalid. */
export function parseCidrBlock(text: string): CidrBlock {
  const cidr = parseCidr(text);
  if (cidr === undefined) throw new CidrError(`"${text}" is not a CIDR such as 172.16.0.0/16`);
  const bits = cidr.family === 'IPv4' ? 32 : 128;
  const address = cidr.bytes.reduce((value, byte) => (value << 8n) | BigInt(byte), 0n);
  const host = (1n << BigInt(bits - cidr.prefix)) - 1n;
  return { base: address & ~host, prefix: cidr.prefix, bits };
}

export function formatCidrBlock({ base, prefix, bits }: CidrBlock): string {
  const bytes = Array.from({ length: bits / 8 }, (_, i) => Number((base >> BigInt(bits - 8 * (i + 1))) & 0xffn));
  return `${formatIp(bytes)}/${String(prefix)}`;
}

/**
 * Allocates equally sized blocks from one range. The search continues after the last allocated block, so that a
 * released block is not reused immediately. Users can assign one block to several nodes, so a block is free only when
 * no node holds it.
 */
export class CidrPool {
  readonly range: CidrBlock;
  readonly #mask: number;
  readonly #count: number;
  readonly #holders = new Map<number, ReadonlySet<string>>();
  readonly #held = new Map<string, readonly number[]>();
  #next = 0;
  constructor(range: CidrBlock, mask: number) {
    if (mask < range.prefix || mask > range.bits)
      throw new CidrError(`blocks of /${mask} do not fit into ${formatCidrBlock(range)}`);
    if (mask - range.prefix > 16)
      throw new CidrError(`${formatCidrBlock(range)} has more than 65536 blocks of /${mask}`);
    this.range = range;
    this.#mask = mask;
    this.#count = 2 ** (mask - range.prefix);
  }

  allocate(holder: string): string | undefined {
    for (let i = 0; i < this.#count; i++) {
      const index = (this.#next + i) % this.#count;
      if (this.#holders.has(index)) continue;
      this.#take(holder, [index]);
      this.#next = (index + 1) % this.#count;
      return formatCidrBlock({
        base: this.range.base + (BigInt(index) << BigInt(this.range.bits - this.#mask)),
        prefix: this.#mask,
        bits: this.range.bits,
      });
    }
    return undefined;
  }

  /** Assigns every block that overlaps these CIDRs to the holder, and releases its previous blocks. */
  hold(holder: string, cidrs: readonly CidrBlock[]): void {
    this.#take(holder, [...new Set(cidrs.flatMap((cidr) => this.#blocks(cidr)))]);
  }

  release(holder: string): void {
    this.#take(holder, []);
  }

  #take(holder: string, blocks: readonly number[]): void {
    for (const index of this.#held.get(holder) ?? []) {
      const others = [...(this.#holders.get(index) ?? [])].filter((one) => one !== holder);
      if (others.length === 0) this.#holders.delete(index);
      else this.#holders.set(index, new Set(others));
    }
    if (blocks.length === 0) this.#held.delete(holder);
    else this.#held.set(holder, blocks);
    for (const index of blocks) this.#holders.set(index, new Set([...(this.#holders.get(index) ?? []), holder]));
  }

  /** Addresses outside the range are ignored. */
  #blocks(cidr: CidrBlock): readonly number[] {
    if (cidr.bits !== this.range.bits) return [];
    const size = 1n << BigInt(this.range.bits - this.#mask);
    const first = (cidr.base - this.range.base) / size;
    const last = (cidr.base + (1n << BigInt(cidr.bits - cidr.prefix)) - 1n - this.range.base) / size;
    if (last < 0n || first >= BigInt(this.#count)) return [];
    const from = Math.max(0, Number(first));
    const to = Math.min(this.#count - 1, Number(last));
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  }
}
