import { bits, oid, sequence } from '../x509/der.ts';
import { oids, type Extension } from '../x509/extensions.ts';

/** Bits of the key usage, as RFC 5280 numbers them. */
const keyBits = {
  signing: 0,
  'digital signature': 0,
  'content commitment': 1,
  'key encipherment': 2,
  'data encipherment': 3,
  'key agreement': 4,
  'cert sign': 5,
  'crl sign': 6,
  'encipher only': 7,
  'decipher only': 8,
} as const;
const purposes = {
  any: '2.5.29.37.0',
  'server auth': '1.3.6.1.5.5.7.3.1',
  'client auth': '1.3.6.1.5.5.7.3.2',
  'code signing': '1.3.6.1.5.5.7.3.3',
  'email protection': '1.3.6.1.5.5.7.3.4',
  's/mime': '1.3.6.1.5.5.7.3.4',
  'ipsec end system': '1.3.6.1.5.5.7.3.5',
  'ipsec tunnel': '1.3.6.1.5.5.7.3.6',
  'ipsec user': '1.3.6.1.5.5.7.3.7',
  timestamping: '1.3.6.1.5.5.7.3.8',
  'ocsp signing': '1.3.6.1.5.5.7.3.9',
  'microsoft sgc': '1.3.6.1.4.1.311.10.3.3',
  'netscape sgc': '2.16.840.1.113730.4.1',
} as const;

/** A key usage, as named in a CertificateSigningRequest. */
export type KeyUsage = keyof typeof keyBits | keyof typeof purposes;

export function keyUsageBits(usages: readonly KeyUsage[]): readonly number[] {
  const wanted = Object.entries(keyBits).flatMap(([name, bit]) => (usages.includes(name as KeyUsage) ? [bit] : []));
  return [...new Set(wanted)];
}

/** Returns the object identifiers of the extended key usage. */
export function purposesOf(usages: readonly KeyUsage[]): readonly string[] {
  const wanted = Object.entries(purposes).flatMap(([name, oid]) => (usages.includes(name as KeyUsage) ? [oid] : []));
  return [...new Set(wanted)];
}

/** An extension without any usage is left out, which allows all of them. */
export function usageExtensions(usages: readonly KeyUsage[]): readonly Extension[] {
  const numbers = keyUsageBits(usages);
  const identifiers = purposesOf(usages).map((purpose) => oid(purpose));
  return [
    ...(numbers.length === 0 ? [] : [{ oid: oids.keyUsage, critical: true, value: bitString(numbers) }]),
    ...(identifiers.length === 0 ? [] : [{ oid: oids.extendedKeyUsage, value: sequence(...identifiers) }]),
  ];
}

/** Bit 0 is the high bit of the first byte. Trailing zero bits are omitted. */
function bitString(numbers: readonly number[]): Uint8Array {
  const last = Math.max(...numbers);
  const bytes = new Uint8Array((last >> 3) + 1);
  for (const bit of numbers) bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) | (0x80 >> (bit & 7));
  return bits(bytes, 7 - (last & 7));
}
