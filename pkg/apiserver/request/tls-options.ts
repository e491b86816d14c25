import { createSecureContext, type SecureContext } from 'node:tls';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import type { TlsLimits } from '../../base/crypto/tls-limits.ts';
import { parseIp } from '../../base/ip-address.ts';

export interface NamedCertificate {
  readonly cert: string;
  readonly key: string;
  /** Host names; `*.` stands for one label. Empty: the names in the certificate. */
  readonly names: readonly string[];
}

/**
 * Selects a certificate by the server name of the handshake (SNI). Names without a match get the default certificate.
 */
export class NamedCertificates {
  #contexts = new Map<string, SecureContext>();

  /** Later certificates win over earlier ones, as upstream; exact names win over wildcards. */
  replace(
    certificates: readonly NamedCertificate[],
    { minVersion, ciphers, authorities }: TlsLimits & { readonly authorities: readonly string[] },
  ): void {
    const next = new Map<string, SecureContext>();
    for (const { cert, key, names } of certificates) {
      const context = createSecureContext({
        cert,
        key,
        ca: [...authorities],
        ...(minVersion === undefined ? {} : { minVersion }),
        ...(ciphers === undefined ? {} : { ciphers }),
      });
      for (const name of names.length > 0 ? names : namesIn(cert)) next.set(name.toLowerCase(), context);
    }
    this.#contexts = next;
  }

  find(serverName: string): SecureContext | undefined {
    const name = serverName.toLowerCase();
    return this.#contexts.get(name) ?? this.#contexts.get(`*${name.slice(Math.max(0, name.indexOf('.')))}`);
  }
}

/** As upstream, the common name counts too if it is a host name. */
function namesIn(pem: string): readonly string[] {
  const { subject, names } = firstCertificate(pem);
  const isHost = /^(?:\*|(?:\*\.)?[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)$/.test(subject.commonName);
  return [...(isHost && parseIp(subject.commonName) === undefined ? [subject.commonName] : []), ...names.dnsNames];
}
