import { parseIp } from '../../base/ip-address.ts';

/** Parses an address to its 4 or 16 bytes. Zones and leading zeros are rejected. */
export function parseAddress(text: string): Uint8Array | undefined {
  const bytes = text.length > 45 ? undefined : parseIp(text);
  return bytes && Uint8Array.from(bytes);
}

export interface Prefix {
  readonly address: Uint8Array;
  readonly length: number;
}

export function parsePrefix(text: string): Prefix | undefined {
  const slash = text.indexOf('/');
  const length = text.slice(slash + 1);
  if (slash < 0 || !/^(0|[1-9]\d{0,2})$/.test(length)) return undefined;
  const address = parseAddress(text.slice(0, slash));
  if (address === undefined || Number(length) > address.length * 8) return undefined;
  return { address, length: Number(length) };
}

export function maskAddress(address: Uint8Array, length: number): Uint8Array {
  return address.map((byte, index) => {
    const bits = Math.max(0, Math.min(8, length - index * 8));
    return byte & (0xff << (8 - bits)) & 0xff;
  });
}

/** Reports whether the address is in the prefix. */
export function prefixContains(prefix: Prefix, address: Uint8Array): boolean {
  if (address.length !== prefix.address.length) return false;
  const own = maskAddress(prefix.address, prefix.length);
  return maskAddress(address, prefix.length).every((byte, index) => byte === own[index]);
}
