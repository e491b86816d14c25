import { parseCidr } from '../../api/addresses.ts';
import { parseIp } from '../../base/ip-address.ts';

/** Returns the canonical form of a domain name: lower case without the trailing dot; the root is the empty string. */

export function canonicalName(text: string): string {
  const name = text.toLowerCase();
  return name.endsWith('.') ? name.slice(0, -1) : name;
}

export function isInZone(name: string, zone: string): boolean {
  return (
    zone === '' ||
    name === zone ||
    (name.length > zone.length && name.endsWith(zone) && name.charCodeAt(name.length - zone.length - 1) === dot)
  );
}

const dot = 0x2e;

/** Returns the most specific of `zones` that contains `name`. */
export function zoneOf(name: string, zones: readonly string[]): string | undefined {
  let best: string | undefined;
  for (const zone of zones) if ((best === undefined || zone.length > best.length) && isInZone(name, zone)) best = zone;
  return best;
}

/** Returns whether the name can be encoded in a message: labels of 1 to 63 bytes, 253 in total. */
export function isName(text: string): boolean {
  const name = text.endsWith('.') ? text.slice(0, -1) : text;
  return (
    name === '' ||
    (Buffer.byteLength(name) <= 253 && name.split('.').every((label) => label !== '' && Buffer.byteLength(label) <= 63))
  );
}

const reverseSuffix = { IPv4: 'in-addr.arpa', IPv6: 'ip6.arpa' } as const;

function reverseLabels(bytes: readonly number[]): readonly string[] {
  return bytes.length === 4
    ? bytes.map(String)
    : bytes.flatMap((byte) => [(byte >> 4).toString(16), (byte & 15).toString(16)]);
}

/** 1.0.96.10.in-addr.arpa -> 10.96.0.1; undefined for partial addresses and for other names. */
export function reversedAddress(name: string): string | undefined {
  if (name.endsWith('.in-addr.arpa')) {
    const address = name.slice(0, -13).split('.').reverse().join('.');
    return parseIp(address)?.length === 4 ? address : undefined;
  }
  if (!name.endsWith('.ip6.arpa')) return undefined;
  const digits = name.slice(0, -9).split('.').reverse();
  if (digits.length !== 32 || !digits.every((digit) => /^[0-9a-f]$/.test(digit))) return undefined;
  return digits.join('').replace(/(.{4})(?!$)/g, '$1:');
}

/**
 * Address ranges that need more reverse zones than this are rejected: such a prefix length is most likely a mistake.
 */
const reverseZonesMax = 256;

/**
 * Returns the zones for an argument in a Corefile: the domain name itself, or the reverse zones of an address range
 * (10.0.0.0/23 -> 0.0.10.in-addr.arpa, 1.0.10.in-addr.arpa). Returns undefined when it is neither.
 */
export function zonesOf(text: string): readonly string[] | undefined {
  if (!text.includes('/')) return isName(text) ? [canonicalName(text)] : undefined;
  const range = parseCidr(text);
  if (range === undefined) return undefined;
  const bitsPerLabel = range.family === 'IPv4' ? 8 : 4;
  const labels = Math.ceil(range.prefix / bitsPerLabel);
  const count = 2 ** (labels * bitsPerLabel - range.prefix);
  if (count > reverseZonesMax) return undefined;
  const digits = reverseLabels(range.bytes).slice(0, labels);
  const last = parseInt(digits.at(-1) ?? '0', bitsPerLabel === 8 ? 10 : 16);
  const first = last - (last % count);
  return Array.from({ length: count }, (_, index) => {
    const own = labels === 0 ? [] : [...digits.slice(0, -1), (first + index).toString(bitsPerLabel === 8 ? 10 : 16)];
    return [...own.reverse(), reverseSuffix[range.family]].join('.');
  });
}
