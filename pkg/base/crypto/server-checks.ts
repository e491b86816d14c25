import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';

/** A wildcard must be the whole first label, as in `*.example.com`. */
const nameRules = { subject: 'never', partialWildcards: false } as const;

/**
 * Verifies the host name as Go does: only subject alternative names count, never the Common Name. Returns an error with
 * Go's message.
 */
export function checkServerName(host: string, { raw }: Pick<PeerCertificate, 'raw'>): Error | undefined {
  const certificate = new X509Certificate(raw);
  const isAddress = isIP(host) !== 0;
  const match = isAddress ? certificate.checkIP(host) : certificate.checkHost(host, nameRules);
  if (match !== undefined) return undefined;
  const names = certificate.subjectAltName ?? '';
  const valid = [...names.matchAll(isAddress ? /IP Address:([^,]+)/g : /DNS:([^,]+)/g)].map(([, name]) => name);
  const why =
    names === '' && certificate.checkHost(host, { ...nameRules, subject: 'always' }) !== undefined
      ? 'certificate relies on legacy Common Name field, use SANs instead'
      : valid.length > 0
        ? `certificate is valid for ${valid.join(', ')}, not ${host}`
        : isAddress
          ? `cannot validate certificate for ${host} because it doesn't contain any IP SANs`
          : `certificate is not valid for any names, but wanted to match ${host}`;
  return Object.assign(new Error(`x509: ${why}`), { code: 'ERR_TLS_CERT_ALTNAME_INVALID', host });
}

/**
 * TLS client options that verify servers as Kubernetes components do. By default, Node accepts a Common Name and
 * rejects an intermediate CA unless its root is also trusted. Go trusts every certificate in the bundle.
 */
export const serverChecks: Readonly<Pick<ConnectionOptions, 'checkServerIdentity'>> & {
  readonly allowPartialTrustChain: true;
} = { checkServerIdentity: checkServerName, allowPartialTrustChain: true };
