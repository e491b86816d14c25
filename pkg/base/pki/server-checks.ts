import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { attempt } from '../errors.ts';
import { formatIp, parseIp } from '../ip-address.ts';
import { unmapped } from '../x509/alternative-names.ts';
import { certificateDetails, type CertificateDetails } from '../x509/certificate-details.ts';

const isHostName = (name: string): boolean => name.split('.').every((label) => /^\w[\w-]*$/.test(label));
const lowered = (name: string): string => name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());

/** A wildcard must be the whole first label, as in `*.example.com`. Other odd names must be equal. */
function matchesHost(pattern: string, host: string): boolean {
  const name = host.replace(/\.$/, '');
  if (!isHostName(name) || !isHostName(pattern.replace(/^\*\./, ''))) return pattern === host && name !== '';
  return pattern === name || pattern === name.replace(/^[^.]+\./, '*.');
}

/** Returns why a certificate is not valid for a host, in Go's words. Only subject alternative names count. */
export function hostMismatch({ names, rawNames, subject }: CertificateDetails, host: string): string | undefined {
  const textOf = (bytes: Buffer): string => formatIp([...unmapped(bytes)]);
  const ip = parseIp(host.replace(/^\[(.+)\]$/, '$1'));
  const valid = ip === undefined ? names.dnsNames : names.ips.map(textOf);
  const matches = (name: string): boolean =>
    ip === undefined ? matchesHost(lowered(name), lowered(host)) : name === textOf(Buffer.from(ip));
  if (valid.some(matches)) return undefined;
  if (valid.length > 0) return `certificate is valid for ${valid.join(', ')}, not ${host}`;
  if (ip !== undefined) return `cannot validate certificate for ${host} because it doesn't contain any IP SANs`;
  return rawNames === undefined && matches(subject.commonName)
    ? 'certificate relies on legacy Common Name field, use SANs instead'
    : `certificate is not valid for any names, but wanted to match ${host}`;
}

export function checkServerName(host: string, { raw }: Pick<PeerCertificate, 'raw'>): Error | undefined {
  const details = attempt(() => certificateDetails(raw));
  const why = details === undefined ? 'malformed certificate' : hostMismatch(details, host);
  if (why === undefined) return undefined;
  return Object.assign(new Error(`x509: ${why}`), { code: 'ERR_TLS_CERT_ALTNAME_INVALID', host });
}

/**
 * TLS client options that verify servers as Kubernetes components do. By default, Node accepts a Common Name and
 * rejects an intermediate CA unless its root is also trusted. Go trusts every certificate in the bundle.
 */
export const serverChecks: Readonly<Pick<ConnectionOptions, 'checkServerIdentity'>> & {
  readonly allowPartialTrustChain: true;
} = { checkServerIdentity: checkServerName, allowPartialTrustChain: true };
