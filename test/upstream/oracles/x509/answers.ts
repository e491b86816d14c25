import { X509Certificate } from 'node:crypto';
import path from 'node:path';
import { keyPairErrors } from '../../../../pkg/base/crypto/key-pair.ts';
import { firstCertificate } from '../../../../pkg/base/crypto/parse-certificates.ts';
import { parsePublicKey, parsePublicKeys } from '../../../../pkg/base/crypto/parse-keys.ts';
import { attempt } from '../../../../pkg/base/errors.ts';
import type { AlternativeNames } from '../../../../pkg/base/x509/alternative-names.ts';
import { certificateDetails } from '../../../../pkg/base/x509/certificate-details.ts';
import { decodePem } from '../../../../pkg/base/x509/pem.ts';
import { parseRequestPem } from '../../../../pkg/base/x509/request-details.ts';
import { createCa, signRequest } from '../../../../pkg/base/pki/certificates.ts';
import { requestSignatureError } from '../../../../pkg/base/pki/keys.ts';
import { hostMismatch } from '../../../../pkg/base/pki/server-checks.ts';
import { publicKeyInfo } from '../../../../pkg/base/pki/syntax.ts';
import { chainError } from '../../../../pkg/base/pki/verify-peer.ts';
import type { Answers, KnownDifferences, Program } from '../oracle.ts';

/** The library is part of Go, and Go 1.27 answers differently. Go downloads this version if another is installed. */
export const programs: readonly Program[] = [
  { directory: path.dirname(import.meta.dirname), args: ['./x509'], env: { GOTOOLCHAIN: 'go1.26.8' } },
];

const bytesOf = (base64: string): Buffer => Buffer.from(base64, 'base64');
const base64Of = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
const namesOf = (names: AlternativeNames): object => ({
  ...names,
  ips: names.ips.map(base64Of),
  uris: names.uris.length,
});

const ca = createCa('ca', 0, 1000);

/** Links the certificates as Node.js does for the peer of a TLS connection. */
function peerOf(ders: readonly string[]): X509Certificate | undefined {
  return ders.reduceRight<X509Certificate | undefined>(
    (value, der) => Object.defineProperty(new X509Certificate(bytesOf(der)), 'issuerCertificate', { value }),
    undefined,
  );
}

export const answers: Answers = {
  pem: ({ text }: { text: string }) => decodePem(text).map((block) => ({ ...block, bytes: base64Of(block.bytes) })),

  certificate: ({ der, hosts }: { der: string; hosts: string[] }) => {
    const details = attempt(() => certificateDetails(bytesOf(der)));
    if (details === undefined) return null;
    // Only OpenSSL checks that a point is on its curve.
    if (attempt(() => parsePublicKey(details.publicKey.bytes)) === undefined && details.publicKey.type === 'ec')
      return null;
    const { subject, names, notBeforeMs, notAfterMs, isCa, hasUnhandledExtension } = details;
    const matches = hosts.map((host) => hostMismatch(details, host) === undefined);
    return { subject, names: namesOf(names), notBeforeMs, notAfterMs, isCa, hasUnhandledExtension, matches };
  },

  chain: ({ leaf, sent, bundle, nowMs }: { leaf: string; sent: string[]; bundle: string; nowMs: number }) =>
    chainError(
      attempt(() => peerOf([leaf, ...sent])),
      bundle,
      'client',
      nowMs,
    ) === undefined,

  request: async ({ pem }: { pem: string }) => {
    const request = attempt(() => parseRequestPem(pem));
    if (request === undefined || requestSignatureError(request) === 'x509: invalid public key') return null;
    const { subject, names } = request;
    if (requestSignatureError(request) !== undefined) return { subject, names: namesOf(names), issued: null };
    const issued = firstCertificate(signRequest(await ca, pem, { usages: [], notBeforeMs: 0, notAfterMs: 1000 }));
    return {
      subject,
      names: namesOf(names),
      issued: { rawSubject: base64Of(issued.rawSubject), names: namesOf(issued.names) },
    };
  },

  keys: ({ certificate, file }: { certificate: string; file: string }) => ({
    pair: keyPairErrors(certificate, file)[0] ?? 'valid',
    verifiers: parsePublicKeys(file).map(publicKeyInfo).map(base64Of),
  }),
};

/** Returns the DER in an input's base64 and PEM, as text. */
function dersOf(input: unknown): readonly string[] {
  const encoded =
    JSON.stringify(input)
      .replaceAll('\\n', '')
      .match(/[\w+/]{100,}/g) ?? [];
  return encoded.map((base64) => bytesOf(base64).toString('latin1'));
}

export const knownDifferences: KnownDifferences = [
  {
    reason: 'a colon in the host of a URI, which RFC 3986 forbids and Coxswain rejects',
    applies: ({ want, got, input }) =>
      (want === true ? got === false : got === null && Object.hasOwn(Object(want) as object, 'names')) &&
      dersOf(input).some((der) => der.includes('a:b:')),
  },
  {
    reason: 'a time without seconds in a chain, which RFC 5280 forbids and recent versions of OpenSSL cannot load',
    applies: ({ want, got, input }) =>
      want === true && got === false && dersOf(input).some((der) => der.includes('\x17\x0b2501010000Z')),
  },
];
