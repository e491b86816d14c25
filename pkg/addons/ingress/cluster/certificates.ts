import { createSecureContext } from 'node:tls';
import { ingressCaSecret } from '../../../api/local-hosts.ts';
import { keyPairErrors } from '../../../base/crypto/key-pair.ts';
import { parseCertificates } from '../../../base/crypto/parse-certificates.ts';
import { attempt } from '../../../base/errors.ts';
import type { KeyPair } from '../../../base/pki/pem-pair.ts';
import { decodePem, pemText } from '../../../base/x509/pem.ts';
import type { Secret } from '../../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ClientCa } from '../model.ts';

/** A value, or the reason why the reference to it could not be resolved. */
export type Resolved<T> = { readonly value: T } | { readonly fault: string };

/** Secret objects are immutable in the cache, so each is checked once. */
const checked = new WeakMap<Secret, Resolved<string>>();

/** Returns a certificate, its chain and its key as one PEM bundle, the format that the proxy reads. */
export function certificateOf(view: ClusterView, namespace: string, name: string): Resolved<string> {
  const secret = view.secret(namespace, name);
  if (secret === undefined) return { fault: `Secret ${namespace}/${name} of type kubernetes.io/tls does not exist` };
  const found = checked.get(secret) ?? check(secret);
  checked.set(secret, found);
  return 'fault' in found ? { fault: `Secret ${namespace}/${name}: ${found.fault}` } : found;
}

/** Returns the CA for the default certificate, if the cluster has a valid one. */
export function ingressCa(view: ClusterView): KeyPair | undefined {
  const { namespace, name } = ingressCaSecret;
  const secret = view.secret(namespace, name);
  return secret === undefined || 'fault' in certificateOf(view, namespace, name) ? undefined : keyPairIn(secret);
}

function keyPairIn({ data }: Secret): KeyPair {
  const decoded = (key: string): string =>
    Buffer.from(data?.[key] ?? '', 'base64')
      .toString('utf8')
      .trim();
  return { certPem: decoded('tls.crt'), keyPem: decoded('tls.key') };
}

function check(secret: Secret): Resolved<string> {
  const { certPem: cert, keyPem: key } = keyPairIn(secret);
  const fault = keyPairErrors(cert, key)[0] ?? openSslFault(cert, key);
  return fault === undefined ? { value: `${cert}\n${key}\n` } : { fault };
}

/**
 * Returns the OpenSSL error for a certificate, chain or key (such as a 1024-bit key) that would make the proxy reject
 * its whole configuration. Uses Debian's default security level, as the proxy does; Node's is lower.
 */
function openSslFault(cert: string, key: string): string | undefined {
  try {
    createSecureContext({ cert, key, ca: [], ciphers: 'DEFAULT@SECLEVEL=2' });
    return undefined;
  } catch (err) {
    const { reason, message } = err as Error & { readonly reason?: string };
    return reason ?? message;
  }
}

/** Returns the CA certificates in the value of a key `ca.crt`, without other text that the proxy would reject. */
export function authoritiesIn(text: string): Resolved<string> {
  try {
    const certificates = parseCertificates(text).map(String);
    if (certificates.length > 0) return { value: [...new Set(certificates)].join('') };
  } catch {
    return { fault: 'has a malformed certificate in ca.crt' };
  }
  return { fault: 'has no certificate in ca.crt' };
}

/** Reads the keys `ca.crt` and `ca.crl`. */
export function clientCaOf({ data = {} }: Secret): Resolved<ClientCa> {
  const decoded = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString();
  const found = authoritiesIn(decoded('ca.crt'));
  if ('fault' in found) return { fault: `it ${found.fault}` };
  if (decoded('ca.crl') === '') return { value: { authorities: found.value } };
  const crl = decodePem(decoded('ca.crl')).flatMap(({ type, bytes }) =>
    type === 'X509 CRL' ? [pemText(type, bytes)] : [],
  );
  const malformed = { fault: 'ca.crl is not a revocation list in PEM format' };
  if (attempt(() => createSecureContext({ crl, ca: [] })) === undefined) return malformed;
  return crl.length === 0
    ? malformed
    : { value: { authorities: found.value, revocations: [...new Set(crl)].join('') } };
}
