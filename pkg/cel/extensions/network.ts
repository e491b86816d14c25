import { formatIp, isMappedIpv4 } from '../../base/ip-address.ts';
import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { boolType, intType, opaqueType, stringType } from '../types.ts';
import { CelOpaque, type CelValue, Failure, type Outcome } from '../values.ts';
import { type Prefix, maskAddress, parseAddress, parsePrefix, prefixContains } from './addresses.ts';

export const ipType = opaqueType('net.IP');
export const cidrType = opaqueType('net.CIDR');

/** `size` is the length in bytes, from which the cost of comparisons is computed. */
class Address {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get size(): number {
    return this.bytes.length;
  }

  equals(other: unknown): boolean {
    return other instanceof Address && formatIp(this.bytes) === formatIp(other.bytes);
  }
}

class Network {
  readonly prefix: Prefix;

  constructor(prefix: Prefix) {
    this.prefix = prefix;
  }

  get size(): number {
    return Math.ceil(this.prefix.length / 8);
  }

  get text(): string {
    return `${formatIp(this.prefix.address)}/${this.prefix.length}`;
  }

  equals(other: unknown): boolean {
    return other instanceof Network && this.text === other.text;
  }
}

function ip(text: string): Outcome {
  const bytes = parseAddress(text);
  if (bytes === undefined)
    return new Failure(
      `IP Address "${text}" parse error during conversion from string: ParseAddr("${text}"): unable to parse IP`,
    );
  if (isMappedIpv4(bytes)) return new Failure(`IPv4-mapped IPv6 address ${JSON.stringify(text)} is not allowed`);
  return new CelOpaque(ipType.name, new Address(bytes));
}

function cidr(text: string): Outcome {
  const prefix = parsePrefix(text);
  if (prefix === undefined)
    return new Failure(
      `network address parse error during conversion from string: netip.ParsePrefix("${text}"): invalid CIDR address`,
    );
  if (isMappedIpv4(prefix.address)) return new Failure('IPv4-mapped IPv6 address is not allowed');
  return new CelOpaque(cidrType.name, new Network(prefix));
}

function bytesOf(value: CelValue | undefined): Uint8Array {
  const content = value instanceof CelOpaque ? value.content : undefined;
  return content instanceof Address ? content.bytes : new Uint8Array();
}

function networkOf(value: CelValue | undefined): Network {
  const content = value instanceof CelOpaque ? value.content : undefined;
  return content instanceof Network ? content : new Network({ address: new Uint8Array(), length: 0 });
}

function isLoopback(bytes: Uint8Array): boolean {
  return bytes.length === 4 ? bytes[0] === 127 : bytes[15] === 1 && bytes.slice(0, 15).every((byte) => byte === 0);
}

function isUnspecified(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

function isMulticast(bytes: Uint8Array): boolean {
  return bytes.length === 4 ? ((bytes[0] ?? 0) & 0xf0) === 0xe0 : bytes[0] === 0xff;
}

function isLinkLocalMulticast(bytes: Uint8Array): boolean {
  if (bytes.length === 4) return bytes[0] === 224 && bytes[1] === 0 && bytes[2] === 0;
  return bytes[0] === 0xff && ((bytes[1] ?? 0) & 0x0f) === 0x02;
}

function isLinkLocalUnicast(bytes: Uint8Array): boolean {
  if (bytes.length === 4) return bytes[0] === 169 && bytes[1] === 254;
  return bytes[0] === 0xfe && ((bytes[1] ?? 0) & 0xc0) === 0x80;
}

function isGlobalUnicast(bytes: Uint8Array): boolean {
  if (bytes.length === 4 && bytes.every((byte) => byte === 255)) return false;
  return !isUnspecified(bytes) && !isLoopback(bytes) && !isMulticast(bytes) && !isLinkLocalUnicast(bytes);
}

function isCanonical(text: string): Outcome {
  const parsed = ip(text);
  return parsed instanceof Failure ? parsed : formatIp(bytesOf(parsed as CelValue)) === text;
}

function containsIp(network: CelValue, other: CelValue): Outcome {
  const address = typeof other === 'string' ? ip(other) : other;
  return address instanceof Failure ? address : prefixContains(networkOf(network).prefix, bytesOf(address));
}

function containsCidr(network: CelValue, other: CelValue): Outcome {
  const inner = typeof other === 'string' ? cidr(other) : other;
  if (inner instanceof Failure) return inner;
  const [own, part] = [networkOf(network).prefix, networkOf(inner).prefix];
  return part.length >= own.length && prefixContains(own, part.address);
}

function test(name: string, holds: (bytes: Uint8Array) => boolean): Library[number] {
  const id = `ip_${name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`;
  return declare(
    name,
    memberOverload(id, [ipType], boolType, (address) => holds(bytesOf(address))),
  );
}

function show(value: CelValue): string {
  const content = value instanceof CelOpaque ? value.content : undefined;
  return content instanceof Network ? content.text : formatIp(bytesOf(value));
}

/** IP addresses and networks. */
export const networkLibrary: Library = [
  declare(
    'ip',
    overload('string_to_ip', [stringType], ipType, (text) => ip(text as string)),
    memberOverload(
      'cidr_ip',
      [cidrType],
      ipType,
      (network) => new CelOpaque(ipType.name, new Address(networkOf(network).prefix.address)),
    ),
  ),
  declare(
    'isIP',
    overload('is_ip', [stringType], boolType, (text) => !(ip(text as string) instanceof Failure)),
  ),
  declare(
    'ip.isCanonical',
    overload('ip_is_canonical', [stringType], boolType, (text) => isCanonical(text as string)),
  ),
  declare(
    'family',
    memberOverload('ip_family', [ipType], intType, (address) => (bytesOf(address).length === 4 ? 4n : 6n)),
  ),
  test('isUnspecified', isUnspecified),
  test('isLoopback', isLoopback),
  test('isLinkLocalMulticast', isLinkLocalMulticast),
  test('isLinkLocalUnicast', isLinkLocalUnicast),
  test('isGlobalUnicast', isGlobalUnicast),
  declare(
    'cidr',
    overload('string_to_cidr', [stringType], cidrType, (text) => cidr(text as string)),
  ),
  declare(
    'isCIDR',
    overload('is_cidr', [stringType], boolType, (text) => !(cidr(text as string) instanceof Failure)),
  ),
  declare(
    'containsIP',
    memberOverload('cidr_contains_ip_string', [cidrType, stringType], boolType, (network, text) =>
      containsIp(network as CelValue, text as CelValue),
    ),
    memberOverload('cidr_contains_ip_ip', [cidrType, ipType], boolType, (network, address) =>
      containsIp(network as CelValue, address as CelValue),
    ),
  ),
  declare(
    'containsCIDR',
    memberOverload('cidr_contains_cidr_string', [cidrType, stringType], boolType, (network, text) =>
      containsCidr(network as CelValue, text as CelValue),
    ),
    memberOverload('cidr_contains_cidr', [cidrType, cidrType], boolType, (network, other) =>
      containsCidr(network as CelValue, other as CelValue),
    ),
  ),
  declare(
    'prefixLength',
    memberOverload('cidr_prefix_length', [cidrType], intType, (network) => BigInt(networkOf(network).prefix.length)),
  ),
  declare(
    'masked',
    memberOverload('cidr_masked', [cidrType], cidrType, (network) => {
      const { address, length } = networkOf(network).prefix;
      return new CelOpaque(cidrType.name, new Network({ address: maskAddress(address, length), length }));
    }),
  ),
  declare(
    'string',
    overload('ip_to_string', [ipType], stringType, (address) => show(address as CelValue)),
    overload('cidr_to_string', [cidrType], stringType, (network) => show(network as CelValue)),
  ),
];

/** `isMask` reports whether a CIDR has no bits set after its prefix. */
export const cidrMaskLibrary: Library = [
  declare(
    'isMask',
    memberOverload('cidr_is_mask', [cidrType], boolType, (network) => {
      const { address, length } = networkOf(network).prefix;
      return maskAddress(address, length).every((byte, index) => byte === address[index]);
    }),
  ),
];
