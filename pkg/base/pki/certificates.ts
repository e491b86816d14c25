import { createHash, randomBytes, type KeyObject } from 'node:crypto';
import { firstCertificate } from '../crypto/parse-certificates.ts';
import { parsePrivateKey } from '../crypto/parse-keys.ts';
import type { KeyAlgorithm } from '../x509/algorithms.ts';
import type { AlternativeNames } from '../x509/alternative-names.ts';
import { bitsOf, derPartsOf, readDer } from '../x509/der-reader.ts';
import { derInteger, numbered, numberedList, octets, sequence, time, yes } from '../x509/der.ts';
import { oids, writeExtensions, type Extension } from '../x509/extensions.ts';
import { pemText } from '../x509/pem.ts';
import { writeSubject } from '../x509/subject.ts';
import { generateKeys, privateKeyPem, type KeyObjects } from './keys.ts';
import { verifiedRequest, type CertificateIdentity } from './signing-requests.ts';
import { domainConstraints, hostNames, nameExtensions, publicKeyInfo, signed, writeAlgorithm } from './syntax.ts';
import type { KeyPair } from './pem-pair.ts';
import { usageExtensions, type KeyUsage } from './usages.ts';

export type { KeyPair };

export interface CertificateRequest extends CertificateIdentity {
  readonly usages: readonly KeyUsage[];
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export type CertificateTerms = Pick<CertificateRequest, 'usages' | 'notBeforeMs' | 'notAfterMs'>;

/** The key usages that TLS needs, for any key type. */
const tlsUsages: readonly KeyUsage[] = ['digital signature', 'key encipherment'];

/** Byte fields are DER-encoded. */
interface Content {
  readonly subject: Uint8Array;
  readonly issuer: Uint8Array;
  /** SubjectPublicKeyInfo. */
  readonly publicKey: Uint8Array;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly extensions: readonly Extension[];
}

interface Issuer {
  /** Exactly as encoded in the CA certificate, because verifiers compare bytes. */
  readonly name: Uint8Array;
  /** The key identifier. */
  readonly id: Uint8Array;
  readonly key: KeyObject;
}

/** Caches CAs that were created here, because parsing one takes longer than signing with it. */
const issuers = new WeakMap<KeyPair, Issuer>();

/** Creates a self-signed CA. */
export async function createCa(
  commonName: string,
  notBeforeMs: number,
  notAfterMs: number,
  keyAlgorithm: KeyAlgorithm = 'ECDSA-P256',
): Promise<KeyPair> {
  return certifyCaKeys(commonName, notBeforeMs, notAfterMs, await generateKeys(keyAlgorithm));
}

/** Creates a self-signed CA for existing keys. */
export function certifyCaKeys(
  commonName: string,
  notBeforeMs: number,
  notAfterMs: number,
  { publicKey, privateKey }: KeyObjects,
): KeyPair {
  const name = writeSubject({ commonName });
  const key = publicKeyInfo(publicKey);
  const id = keyId(key);
  const extensions: Extension[] = [
    { oid: oids.basicConstraints, critical: true, value: sequence(yes) },
    ...usageExtensions([...tlsUsages, 'cert sign']),
    { oid: oids.subjectKeyId, value: octets(id) },
    ...nameExtensions(hostNames([commonName])),
  ];
  const content = { subject: name, issuer: name, publicKey: key, notBeforeMs, notAfterMs, extensions };
  const ca = { certPem: certificate(content, privateKey), keyPem: privateKeyPem(privateKey) };
  issuers.set(ca, { name, id, key: privateKey });
  return ca;
}

export interface ServerCaRequest extends Pick<CertificateTerms, 'notBeforeMs' | 'notAfterMs'> {
  readonly commonName: string;
  /** The CA can certify only these DNS names and those below them, and no IP address. */
  readonly domains: readonly string[];
}

/** Creates a CA for TLS servers. With a `root` it is an intermediate CA, and without one it signs itself. */
export async function createServerCa(request: ServerCaRequest, root?: KeyPair): Promise<KeyPair> {
  const { commonName, domains, notBeforeMs, notAfterMs } = request;
  const { publicKey, privateKey } = await generateKeys('ECDSA-P256');
  const name = writeSubject({ commonName });
  const key = publicKeyInfo(publicKey);
  const id = keyId(key);
  const issuer = root === undefined ? { name, id, key: privateKey } : issuerOf(root);
  const furtherCaCount = root === undefined ? 1 : 0;
  const extensions: Extension[] = [
    { oid: oids.basicConstraints, critical: true, value: sequence(yes, derInteger(Buffer.of(furtherCaCount))) },
    ...usageExtensions(['cert sign', 'server auth']),
    { oid: oids.subjectKeyId, value: octets(id) },
    { oid: oids.authorityKeyId, value: sequence(numbered(0, issuer.id)) },
    domainConstraints(domains),
  ];
  const content = { subject: name, issuer: issuer.name, publicKey: key, notBeforeMs, notAfterMs, extensions };
  return { certPem: certificate(content, issuer.key), keyPem: privateKeyPem(privateKey) };
}

/** Creates a key and a leaf certificate signed by `ca`. */
export async function createCertificate(ca: KeyPair, request: CertificateRequest): Promise<KeyPair> {
  return certifyKeys(ca, request, await generateKeys(request.keyAlgorithm));
}

/** Creates a leaf certificate for existing keys. */
export function certifyKeys(ca: KeyPair, request: CertificateRequest, { publicKey, privateKey }: KeyObjects): KeyPair {
  const subject = writeSubject({ commonName: request.commonName, organizations: request.organizations ?? [] });
  const names = hostNames(request.dnsNames, request.ipAddresses);
  const grant = { ...request, usages: [...tlsUsages, ...request.usages] };
  return {
    certPem: issued(ca, grant, subject, publicKeyInfo(publicKey), names),
    keyPem: privateKeyPem(privateKey),
  };
}

/**
 * Issues a certificate for a PEM request: subject and names come from the request, usages and lifetime from `grant`.
 */
export function signRequest(ca: KeyPair, csrPem: string, grant: CertificateTerms): string {
  const { subject, publicKey, names } = verifiedRequest(csrPem);
  return issued(ca, grant, writeSubject(subject), publicKey.bytes, names);
}

const yearMs = 365 * 24 * 3_600_000;

/** Creates a serving certificate and a new CA that signs it. Both are valid from an hour ago. */
export async function createServingChain(
  caName: string,
  names: Pick<CertificateRequest, 'commonName' | 'dnsNames' | 'ipAddresses' | 'keyAlgorithm'>,
  nowMs: number,
  lifetimeMs = yearMs,
): Promise<KeyPair & { readonly caPem: string }> {
  const span = { notBeforeMs: nowMs - 3_600_000, notAfterMs: nowMs + lifetimeMs };
  const ca = await createCa(caName, span.notBeforeMs, span.notAfterMs);
  return { ...(await createCertificate(ca, { ...names, usages: ['server auth'], ...span })), caPem: ca.certPem };
}

/** Creates a self-signed serving certificate, valid for a year from an hour ago, for clients that do not verify it. */
export async function createSelfSigned(
  name: string,
  nowMs: number,
): Promise<{ readonly cert: string; readonly key: string }> {
  const names = { commonName: name, dnsNames: ['localhost', name], ipAddresses: ['127.0.0.1'] };
  const { certPem, keyPem, caPem } = await createServingChain(`${name}-ca`, names, nowMs);
  return { cert: certPem + caPem, key: keyPem };
}

function issued(
  ca: KeyPair,
  { usages, notBeforeMs, notAfterMs }: CertificateTerms,
  subject: Uint8Array,
  publicKey: Uint8Array,
  names: AlternativeNames,
): string {
  const { name, id, key } = issuers.get(ca) ?? issuerOf(ca);
  const extensions: Extension[] = [
    ...usageExtensions(usages),
    { oid: oids.basicConstraints, critical: true, value: sequence() },
    { oid: oids.authorityKeyId, value: sequence(numbered(0, id)) },
    // Without a subject, verifiers must understand the names (RFC 5280, 4.2.1.6).
    ...nameExtensions(names, sequence().equals(subject)),
  ];
  const content = { subject, issuer: name, publicKey, notBeforeMs, notAfterMs, extensions };
  return certificate(content, key);
}

function issuerOf({ certPem, keyPem }: KeyPair): Issuer {
  const details = firstCertificate(certPem);
  return {
    name: details.rawSubject,
    id: details.keyId ?? keyId(details.publicKey.bytes),
    key: parsePrivateKey(keyPem),
  };
}

const keyId = (publicKey: Uint8Array): Uint8Array =>
  createHash('sha1')
    .update(bitsOf(derPartsOf(readDer(publicKey))[1]))
    .digest();

function certificate(content: Content, key: KeyObject): string {
  const body = sequence(
    numberedList(0, derInteger(Buffer.of(2))),
    derInteger(randomSerial()),
    writeAlgorithm(key),
    content.issuer,
    sequence(time(content.notBeforeMs), time(content.notAfterMs)),
    content.subject,
    content.publicKey,
    numberedList(3, writeExtensions(content.extensions)),
  );
  return pemText('CERTIFICATE', signed(body, key));
}

/** Positive, and without a leading zero byte. */
function randomSerial(): Uint8Array {
  const bytes = randomBytes(8);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x01;
  return bytes;
}
