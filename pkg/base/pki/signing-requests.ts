import { formatIp } from '../ip-address.ts';
import type { KeyAlgorithm } from '../x509/algorithms.ts';
import { unmapped } from '../x509/alternative-names.ts';
import { derInteger, numberedList, oid, sequence, setOf } from '../x509/der.ts';
import { oids, writeExtensions } from '../x509/extensions.ts';
import { pemText } from '../x509/pem.ts';
import { parseRequestPem, type RequestDetails } from '../x509/request-details.ts';
import { writeSubject } from '../x509/subject.ts';
import { generateKeys, privateKeyPem, requestSignatureError } from './keys.ts';
import { hostNames, nameExtensions, publicKeyInfo, signed } from './syntax.ts';

/** PKCS #10 certificate requests. */

/** The subject of a certificate, and the key to generate for it. */
export interface CertificateIdentity {
  readonly commonName: string;
  /** Becomes the groups of a Kubernetes user. */
  readonly organizations?: readonly string[];
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  /** The algorithm of the new key. Defaults to ECDSA-P256. */
  readonly keyAlgorithm?: KeyAlgorithm;
}

/** The names by which approvers and signers judge a request. */
export interface ParsedSigningRequest {
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly emailAddresses: readonly string[];
  readonly uris: readonly string[];
}

/** Creates a private key and a CSR for it. */
export async function createSigningRequest(
  request: CertificateIdentity,
): Promise<{ readonly csrPem: string; readonly keyPem: string }> {
  const { publicKey, privateKey } = await generateKeys(request.keyAlgorithm);
  const extensions = nameExtensions(hostNames(request.dnsNames, request.ipAddresses));
  const wanted = sequence(oid(oids.extensionRequest), setOf(writeExtensions(extensions)));
  const body = sequence(
    derInteger(Buffer.of(0)),
    writeSubject({ commonName: request.commonName, organizations: request.organizations ?? [] }),
    publicKeyInfo(publicKey),
    numberedList(0, ...(extensions.length === 0 ? [] : [wanted])),
  );
  return { csrPem: pemText('CERTIFICATE REQUEST', signed(body, privateKey)), keyPem: privateKeyPem(privateKey) };
}

/** Creates a private key in PKCS #8, and a DER-encoded CSR for it with an empty subject and no extensions. */
export async function createStubRequest(
  algorithm: KeyAlgorithm,
): Promise<{ readonly der: Buffer; readonly keyPem: string }> {
  const { publicKey, privateKey } = await generateKeys(algorithm);
  const body = sequence(derInteger(Buffer.of(0)), sequence(), publicKeyInfo(publicKey), numberedList(0));
  const keyPem = privateKey.export({ format: 'pem', type: 'pkcs8' }).toString();
  return { der: Buffer.from(signed(body, privateKey)), keyPem };
}

/** Parses a PEM-encoded CSR. Throws if it is malformed or not signed by its own key. */
export function verifiedRequest(csrPem: string): RequestDetails {
  const request = parseRequestPem(csrPem);
  const error = requestSignatureError(request);
  if (error !== undefined) throw new Error(error);
  return request;
}

/** Returns the names of `verifiedRequest`. */
export function parseSigningRequest(csrPem: string): ParsedSigningRequest {
  const { subject, names } = verifiedRequest(csrPem);
  const { ips, ...others } = names;
  const ipAddresses = ips.map((ip) => formatIp([...unmapped(ip)]));
  return { commonName: subject.commonName, organizations: subject.organizations, ipAddresses, ...others };
}
