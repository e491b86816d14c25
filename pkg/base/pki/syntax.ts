/** Encodes the structures shared by certificates (RFC 5280) and CSRs (RFC 2986). */
import type { KeyObject } from 'node:crypto';
import { parseIp } from '../ip-address.ts';
import { nameCount, writeAlternativeNames, type AlternativeNames } from '../x509/alternative-names.ts';
import { bits, nothing, numbered, numberedList, oid, sequence } from '../x509/der.ts';
import { oids, type Extension } from '../x509/extensions.ts';
import { signatureAlgorithmOf, signBytes } from './keys.ts';

/** SubjectPublicKeyInfo. */
export const publicKeyInfo = (key: KeyObject): Uint8Array => key.export({ format: 'der', type: 'spki' });

/** The algorithm with which this key signs. */
export function writeAlgorithm(key: KeyObject): Uint8Array {
  const { oid: algorithm, keyType } = signatureAlgorithmOf(key);
  return sequence(oid(algorithm), ...(keyType === 'rsa' ? [nothing] : []));
}

/** Encodes a certificate or CSR: the content followed by its signature. */
export const signed = (content: Uint8Array, key: KeyObject): Uint8Array =>
  sequence(content, writeAlgorithm(key), bits(signBytes(content, key)));

export function hostNames(dnsNames: readonly string[] = [], ipAddresses: readonly string[] = []): AlternativeNames {
  return { dnsNames, ips: ipAddresses.map(addressBytes), emailAddresses: [], uris: [] };
}

function addressBytes(ip: string): Buffer {
  const bytes = parseIp(ip);
  if (bytes === undefined) throw new Error(`${JSON.stringify(ip)} is not an IP address`);
  return Buffer.from(bytes);
}

/** Returns the subjectAltName extension, if there are any names. */
export function nameExtensions(names: AlternativeNames, critical = false): readonly Extension[] {
  return nameCount(names) === 0 ? [] : [{ oid: oids.alternativeNames, critical, value: writeAlternativeNames(names) }];
}

/** Returns the nameConstraints extension that permits only these domains, and excludes all IP addresses. */
export function domainConstraints(domains: readonly string[]): Extension {
  const fields = { permitted: 0, excluded: 1 };
  const nameTypes = { dns: 2, ip: 7 };
  const domainTrees = domains.map((domain) => sequence(numbered(nameTypes.dns, Buffer.from(domain))));
  // A range is an address followed by its mask, so zeros cover the whole family.
  const addressTrees = [4, 16].map((byteCount) => sequence(numbered(nameTypes.ip, Buffer.alloc(2 * byteCount))));
  const value = sequence(
    numberedList(fields.permitted, ...domainTrees),
    numberedList(fields.excluded, ...addressTrees),
  );
  return { oid: oids.nameConstraints, critical: true, value };
}
