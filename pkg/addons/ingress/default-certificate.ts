import { createCertificate, createSelfSigned, type KeyPair } from '../../base/pki/certificates.ts';
import type { Clock } from '../../base/clock.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Certificate } from './model.ts';

const commonName = 'coxswain-ingress';
const hourMs = 3_600_000;
/** macOS rejects a certificate that is valid for more than 825 days. */
const lifetimeMs = 800 * 24 * hourMs;

interface Issued {
  readonly ca: KeyPair | undefined;
  readonly hosts: readonly string[];
  readonly certificate: Certificate;
}

async function issueBundle(ca: KeyPair | undefined, hosts: readonly string[], nowMs: number): Promise<string> {
  if (ca === undefined) {
    const { cert, key } = await createSelfSigned(commonName, nowMs);
    return cert + key;
  }
  const { certPem, keyPem } = await createCertificate(ca, {
    commonName,
    dnsNames: ['localhost', ...hosts],
    usages: ['server auth'],
    notBeforeMs: nowMs - hourMs,
    notAfterMs: nowMs + lifetimeMs,
  });
  return `${certPem}${ca.certPem}\n${keyPem}`;
}

/** The certificate for hosts without their own. It is self-signed in a cluster that has no CA. */
export class DefaultCertificate {
  readonly #clock: Clock;
  #issued: Issued | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the former certificate unless the CA or the hosts have changed. Without `hosts`, they stay the same. */
  async provide(ca: KeyPair | undefined, hosts = this.#issued?.hosts ?? []): Promise<Certificate> {
    const former = this.#issued;
    if (former !== undefined && sameJson(former.ca, ca) && (ca === undefined || sameJson(former.hosts, hosts))) {
      return former.certificate;
    }
    const pem = await issueBundle(ca, hosts, this.#clock.nowMs());
    this.#issued = { ca, hosts, certificate: { pem, hosts: [], isDefault: true } };
    return this.#issued.certificate;
  }
}
