import { createServingChain } from '../../../base/pki/certificates.ts';

/** Longer than any process runs. Each process creates its own certificate. */
const lifetimeMs = 10 * 365 * 24 * 3_600_000;

/** Creates a certificate for the webhook's Service, given as NAME.NAMESPACE, and the CA that signs it. */
export async function webhookCertificate(
  service: string,
  nowMs: number,
): Promise<{ readonly ca: string; readonly cert: string; readonly key: string }> {
  const names = { commonName: `${service}.svc`, dnsNames: [`${service}.svc`] };
  const { caPem, certPem, keyPem } = await createServingChain('vpa-webhook-ca', names, nowMs, lifetimeMs);
  return { ca: caPem, cert: certPem, key: keyPem };
}
