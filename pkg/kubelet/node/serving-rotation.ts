import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Backoff } from '../../base/backoff.ts';
import { sleep } from '../../base/clock.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { KeyAlgorithm } from '../../base/x509/algorithms.ts';
import type { CertificateDetails } from '../../base/x509/certificate-details.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { servingRenewalErrors } from '../contracts/instruments.ts';
import { hostMismatch } from '../../base/pki/server-checks.ts';
import { certificateBackoff, requestCertificate, rotationTimeMs, storePair } from './client-certificate.ts';

const stem = 'kubelet-server';
const unregisteredMs = 100;

/** The names that the certificate must cover. */
export interface ServedNames {
  readonly certDir: string;
  readonly nodeName: string;
  readonly addresses: readonly string[];
}

/** Whether a certificate is for these names and has not expired. */
export function isValidFor(
  cert: CertificateDetails,
  { nodeName, addresses }: Omit<ServedNames, 'certDir'>,
  nowMs: number,
): boolean {
  return (
    [nodeName, ...addresses].every(
      (host) => cert.names.dnsNames.includes(host) || hostMismatch(cert, host) === undefined,
    ) && cert.notAfterMs > nowMs
  );
}

/** Returns the cluster-signed certificate and key as one PEM string, unless there is none or it has expired. */
export function signedPair(certDir: string, nowMs: number): string | undefined {
  const file = path.join(certDir, `${stem}-current.pem`);
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  return firstCertificate(text).notAfterMs > nowMs ? text : undefined;
}

/**
 * Implements `serverTLSBootstrap`: requests a serving certificate from the cluster and renews it before it expires.
 * Each CSR needs approval with `kubectl certificate approve NAME`. The first one follows the node's registration at
 * once, because scripts approve it as soon as the cluster is ready.
 */
export function servingRotation(
  client: ApiClient,
  names: ServedNames & { readonly keyAlgorithm?: KeyAlgorithm },
  deps: ClientDependencies & { readonly isRegistered: () => boolean },
): Runnable {
  const run = async (signal: AbortSignal): Promise<void> => {
    const { clock, random, logger } = deps;
    const { certDir, nodeName, addresses, keyAlgorithm } = names;
    const backoff = new Backoff(certificateBackoff, random);
    while (!signal.aborted) {
      try {
        while (!deps.isRegistered()) await sleep(clock, unregisteredMs, { signal });
        const current = signedPair(certDir, clock.nowMs());
        // A certificate for other addresses is served until its successor is approved.
        if (current !== undefined && isValidFor(firstCertificate(current), names, clock.nowMs())) {
          await sleep(clock, Math.max(0, rotationTimeMs(current, random) - clock.nowMs()), { signal });
        }
        const request = {
          signer: 'kubernetes.io/kubelet-serving',
          nodeName,
          dnsNames: [nodeName],
          ipAddresses: addresses,
          keyAlgorithm,
        } as const;
        logger.info(
          { node: nodeName },
          'requesting a serving certificate; approve it with "kubectl certificate approve"',
        );
        storePair(certDir, stem, await requestCertificate(client, request, deps, signal), clock.nowMs());
        backoff.reset();
        logger.info({ node: nodeName }, 'received the serving certificate');
      } catch (err) {
        if (signal.aborted) return;
        servingRenewalErrors.add();
        logger.warn({ cause: errorMessage(err) }, 'failed to get a serving certificate; retrying');
        await sleep(clock, backoff.nextMs(), { signal }).catch(() => undefined);
      }
    }
  };
  return { name: 'serving certificate', run };
}
