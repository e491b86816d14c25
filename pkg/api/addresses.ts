/** IP addresses and CIDR blocks, by the API's validation rules. */
import { formatIp, type IpFamily, isMappedIpv4, parseIp } from '../base/ip-address.ts';

export const invalidIpMessage = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
export const hostBitsMessage = 'must not have bits set beyond the prefix length';
export const invalidCidrMessage = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

/** Returns the canonical spelling of an address, for IPv6 that of RFC 5952; undefined when it is no address. */
export function canonicalIp(text: string): string | undefined {
  const bytes = parseIp(text);
  return bytes === undefined ? undefined : formatIp(bytes);
}

export interface Cidr {
  readonly bytes: readonly number[];
  readonly prefix: number;
  readonly family: IpFamily;
  /** True if no bit is set beyond the prefix length. */
  readonly masked: boolean;
}

export function parseCidr(text: string): Cidr | undefined {
  const [address = '', length = '', ...rest] = text.split('/');
  const bytes = parseIp(address);
  if (bytes === undefined || rest.length > 0 || !/^(?:0|[1-9][0-9]{0,2})$/.test(length)) return undefined;
  const prefix = Number(length);
  if (prefix > bytes.length * 8) return undefined;
  const masked = bytes.every((byte, index) => (byte & hostMask(prefix, index)) === 0);
  return { bytes, prefix, family: bytes.length === 4 ? 'IPv4' : 'IPv6', masked };
}

/** Returns the network in canonical form, with the host bits cleared. */
export function formatNetwork({ bytes, prefix }: Cidr): string {
  return `${formatIp(bytes.map((byte, index) => byte & ~hostMask(prefix, index)))}/${prefix}`;
}

function hostMask(prefix: number, byteIndex: number): number {
  const networkBits = Math.max(0, Math.min(8, prefix - byteIndex * 8));
  return 0xff >> networkBits;
}

export function cidrContains(cidr: Cidr, address: string): boolean {
  const bytes = parseIp(address);
  if (bytes === undefined || bytes.length !== cidr.bytes.length) return false;
  return bytes.every((byte, index) => ((byte ^ (cidr.bytes[index] ?? 0)) & ~hostMask(cidr.prefix, index) & 0xff) === 0);
}

/**
 * Returns the errors of an address: leading zeros and IPv4-mapped IPv6 are rejected; the spelling need not be
 * canonical.
 */
export function checkIp(text: string): readonly string[] {
  const bytes = parseIp(text);
  if (bytes === undefined) return [looksZeroPadded(text) ? 'must not have leading 0s' : invalidIpMessage];
  return isMappedIpv4(bytes) ? ['must not be an IPv4-mapped IPv6 address'] : [];
}

/** Like checkIp, and the spelling must be canonical. For fields that are new in the API. */
export function checkIpStrict(text: string): readonly string[] {
  const messages = checkIp(text);
  const canonical = canonicalIp(text);
  return messages.length > 0 || canonical === text
    ? messages
    : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

function looksZeroPadded(text: string): boolean {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^[0-9]+$/.test(part) && Number(part) <= 255);
}

/** Returns the errors of a CIDR block: those of checkIp, and bits set beyond the prefix length. */
export function checkCidr(text: string): readonly string[] {
  const cidr = parseCidr(text);
  if (cidr === undefined)
    return [
      parseCidr(withoutLeadingZeros(text)) ? 'must not have leading 0s in IP or prefix length' : invalidCidrMessage,
    ];
  if (isMappedIpv4(cidr.bytes)) return ['must not have an IPv4-mapped IPv6 address'];
  return cidr.masked ? [] : [hostBitsMessage];
}

/** Returns an address or a CIDR block as lenient parsers read it. */
export function withoutLeadingZeros(text: string): string {
  return text.replace(/(?<![\da-f])0+(?=[\da-f])/gi, '');
}

/** Like checkCidr, and the spelling must be canonical. */
export function checkCidrStrict(text: string): readonly string[] {
  const messages = checkCidr(text);
  const cidr = parseCidr(text);
  if (messages.length > 0 || cidr === undefined) return messages;
  const canonical = `${formatIp(cidr.bytes)}/${String(cidr.prefix)}`;
  return canonical === text ? [] : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

/** Parses an address leniently: leading zeros are ignored, and an IPv4-mapped IPv6 address is IPv4. */
export function parseLooseIp(text: string): readonly number[] | undefined {
  const bytes = looksZeroPadded(text) ? text.split('.').map(Number) : parseIp(text);
  return bytes !== undefined && isMappedIpv4(bytes) ? bytes.slice(12) : bytes;
}

/**
 * Returns the errors of an address that Services and EndpointSlices may not point at: unspecified, loopback,
 * link-local.
 */
export function specialIpMessages(text: string): readonly string[] {
  const bytes = parseLooseIp(text);
  if (bytes === undefined) return [invalidIpMessage];
  const v4 = bytes.length === 4;
  const [first = 0, second = 0] = bytes;
  if (bytes.every((byte) => byte === 0)) return [`may not be unspecified (${text})`];
  if (v4 ? first === 127 : bytes.slice(0, 15).every((byte) => byte === 0) && bytes[15] === 1)
    return ['may not be in the loopback range (127.0.0.0/8, ::1/128)'];
  if (v4 ? first === 169 && second === 254 : first === 0xfe && (second & 0xc0) === 0x80)
    return ['may not be in the link-local range (169.254.0.0/16, fe80::/10)'];
  if (v4 ? first === 224 && second === 0 && bytes[2] === 0 : first === 0xff && (second & 0x0f) === 2)
    return ['may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)'];
  return [];
}

/**
 * Returns the standard form of an address that only lenient parsers accept (leading zeros, IPv4-mapped IPv6); undefined
 * for any other string.
 */
function standardIp(text: string): string | undefined {
  const [loose, strict] = [parseLooseIp(text), parseIp(text)];
  return loose === undefined || loose.length === strict?.length ? undefined : loose.join('.');
}

/**
 * Warns about non-canonical forms, which make clients that apply objects see a difference from the stored value every
 * time.
 */
export function ipWarnings(text: string, field: string): readonly string[] {
  const plain = standardIp(text);
  if (plain !== undefined) return [`${field}: non-standard IP address "${text}" is invalid: use "${plain}"`];
  const canonical = canonicalIp(text);
  return canonical === undefined || canonical === text
    ? []
    : [`${field}: IPv6 address "${text}" should be in RFC 5952 canonical format ("${canonical}")`];
}

export function cidrWarnings(text: string, field: string): readonly string[] {
  const [address = '', length = ''] = text.split('/');
  const canonical = canonicalIp(address);
  const cidr = parseCidr(text);
  if (cidr?.masked === false)
    return [
      `${field}: CIDR value "${text}" is ambiguous in this context (should be "${formatNetwork(cidr)}" or "${canonical}/${cidr.bytes.length * 8}"?)`,
    ];
  return canonical === undefined || !address.includes(':') || canonical === address
    ? []
    : [`${field}: IPv6 CIDR value "${text}" should be in RFC 5952 canonical format ("${canonical}/${length}")`];
}
