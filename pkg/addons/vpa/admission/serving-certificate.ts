import { createCa, createCertificate } from '../../../pki/certificates.ts';

/** Longer than any process runs. Each process creates its own certificate. */
const lifetimeMs = 10 * 365 * 24 * 3_600_000;

/** Creates a certificate for the webhook's Service, given as NAME.NAMESPACE, and the CA that signs it. */
export async function webhookCertificate(
  service: string,
  nowMs: number,
): Promise<{ readonly ca: string; readonly cert: string; readonly key: string }> {
  const span = { notBeforeMs: nowMs - 3_600_000, notAfterMs: nowMs + lifetimeMs };
  const ca = await createCa('vpa-webhook-ca', span.notBeforeMs, span.notAfterMs);
  const leaf = await createCertificate(ca, {
    commonName: `${service}.svc`,
    dnsNames: [`${service}.svc`],
    usages: ['server auth'],
    ...span,
  });
  return { ca: ca.certPem, cert: leaf.certPem, key: leaf.keyPem };
}
