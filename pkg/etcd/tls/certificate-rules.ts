/** The rules that exclude certificates although the trusted CA has signed them. */
import type { X509Certificate } from 'node:crypto';
import { lookup, lookupService } from 'node:dns/promises';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { certificateDetails } from '../../base/x509/certificate-details.ts';
import { sentIssuers } from '../../base/pki/chains.ts';
import { checkServerName, hostMismatch } from '../../base/pki/server-checks.ts';
import { canonicalSerial, revokedSerials } from './revocation-list.ts';
import type { TlsPolicy } from './tls-policy.ts';

const chainMax = 10;

/** Returns why the policy excludes the certificate of a caller, or of a peer that this member calls. */
export function exclusionReason(certificate: X509Certificate, policy: TlsPolicy): string | undefined {
  const { side, allowedCommonNames, allowedHostnames, crlFile } = policy;
  if (allowedCommonNames.length > 0) {
    const commonName = attempt(() => certificateUser(certificate).name);
    if (commonName === undefined || !allowedCommonNames.includes(commonName)) {
      return `the certificate's common name "${commonName}" is not one of --${side}-cert-allowed-cn`;
    }
  }
  const hostErrors = allowedHostnames.map((host) => checkServerName(host, certificate)?.message);
  if (hostErrors.length > 0 && !hostErrors.includes(undefined)) {
    return `the certificate is not valid for any of --${side}-cert-allowed-hostname: ${hostErrors[0]}`;
  }
  return crlFile === undefined ? undefined : revocationReason(certificate, crlFile);
}

/** An unreadable list excludes every certificate, as in upstream. */
function revocationReason(certificate: X509Certificate, crlFile: string): string | undefined {
  const chain = [certificate, ...sentIssuers(certificate, chainMax)];
  try {
    const revoked = revokedSerials(crlFile);
    const serial = chain.map(({ serialNumber }) => canonicalSerial(serialNumber)).find((each) => revoked.has(each));
    return serial === undefined ? undefined : `transport: certificate serial ${serial} revoked`;
  } catch (cause) {
    return errorMessage(cause);
  }
}

export interface NameResolver {
  addresses(name: string): Promise<readonly string[]>;
  name(address: string): Promise<string>;
}

const systemResolver: NameResolver = {
  addresses: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
  name: async (address) => (await lookupService(address, 0)).hostname,
};

/**
 * Returns why a caller may not use this certificate from its address. As in upstream, the certificate must name that
 * address, a host that has it, or no host at all.
 */
export async function addressMismatch(
  certificate: X509Certificate,
  remoteAddress: string,
  resolver = systemResolver,
): Promise<string | undefined> {
  // A dual-stack port reports IPv4 addresses with a prefix, and link-local addresses have a zone.
  const address = remoteAddress.replace(/^::ffff:(?=.*\.)|%.*/g, '');
  const details = certificateDetails(certificate.raw);
  const { ips, dnsNames } = details.names;
  if (ips.length + dnsNames.length === 0 || hostMismatch(details, address) === undefined) return undefined;
  if (dnsNames.length > 0 && (await hasAnyName(address, dnsNames, resolver))) return undefined;
  return (
    `the peer connects from ${address}, but its certificate is for ${certificate.subjectAltName}; ` +
    'add that address to the certificate, or set --peer-skip-client-san-verification'
  );
}

async function hasAnyName(address: string, names: readonly string[], resolver: NameResolver): Promise<boolean> {
  const isWildcard = (name: string): boolean => name.startsWith('*.');
  for (const name of names.filter((each) => !isWildcard(each))) {
    const addresses = await resolver.addresses(name).catch(() => undefined);
    if (addresses?.includes(address) === true) return true;
  }
  const reverseName = await resolver.name(address).catch(() => undefined);
  if (reverseName === undefined) return false;
  return names.some((name) => (isWildcard(name) ? reverseName.endsWith(name.slice(1)) : reverseName === name));
}
