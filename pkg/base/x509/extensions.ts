import { booleanOf, octetsOf, oidOf, sequenceOf, type DerValue } from './der-reader.ts';
import { octets, oid, sequence, tags, yes } from './der.ts';

export const oids = {
  subjectKeyId: '2.5.29.14',
  keyUsage: '2.5.29.15',
  alternativeNames: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  nameConstraints: '2.5.29.30',
  revocationLists: '2.5.29.31',
  policies: '2.5.29.32',
  policyMappings: '2.5.29.33',
  authorityKeyId: '2.5.29.35',
  policyConstraints: '2.5.29.36',
  extendedKeyUsage: '2.5.29.37',
  inhibitAnyPolicy: '2.5.29.54',
  authorityAccess: '1.3.6.1.5.5.7.1.1',
  /** The CSR attribute that holds the requested extensions. */
  extensionRequest: '1.2.840.113549.1.9.14',
} as const;

export interface Extension {
  readonly oid: string;
  readonly critical?: boolean;
  /** DER-encoded. */
  readonly value: Uint8Array;
}

/** Returns the extensions by OID. Throws if one is repeated, because readers could then disagree about its value. */
export function readExtensions(values: readonly DerValue[]): ReadonlyMap<string, Extension> {
  const extensions = new Map<string, Extension>();
  for (const [name, second, third] of values.map(sequenceOf)) {
    const id = oidOf(name);
    if (extensions.has(id)) throw new Error(`x509: duplicate extension with OID "${id}"`);
    const hasFlag = second?.tag === tags.boolean;
    extensions.set(id, { oid: id, critical: hasFlag && booleanOf(second), value: octetsOf(hasFlag ? third : second) });
  }
  return extensions;
}

export const writeExtensions = (extensions: readonly Extension[]): Uint8Array =>
  sequence(
    ...extensions.map(({ oid: kind, critical, value }) =>
      sequence(oid(kind), ...(critical === true ? [yes] : []), octets(value)),
    ),
  );
