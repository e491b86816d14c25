import { mkdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { keyPairErrors } from '../../base/crypto/key-pair.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import { replaceFileSync } from '../../base/files/replace-file.ts';
import type { KeyAlgorithm } from '../../base/x509/algorithms.ts';
import { isValidFor } from '../node/serving-rotation.ts';

export interface ServingPair {
  readonly cert: string;
  readonly key: string;
}

/** The issuer of self-signed kubelet certificates, both here and upstream. */
const ownIssuer = /-ca@\d+$/;

/**
 * Returns kubelet.crt and kubelet.key from the certificate directory. Creates a self-signed pair if it is missing,
 * expired or for other names. A user-provided pair is never replaced.
 */
export async function selfSignedPair(
  certDir: string,
  nodeName: string,
  addresses: readonly string[],
  clock: Clock,
  keyAlgorithm: KeyAlgorithm = 'ECDSA-P256',
): Promise<ServingPair> {
  const certFile = path.join(certDir, 'kubelet.crt');
  const keyFile = path.join(certDir, 'kubelet.key');
  // Earlier kubelets did not sync them, so a power loss could leave them empty.
  if ([certFile, keyFile].every((file) => (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0)) {
    const found = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
    const first = firstCertificate(found.cert);
    const isOwn = ownIssuer.test(first.issuer.commonName);
    // A kubelet that was killed between the two writes leaves a new key with the old certificate.
    const isPair = keyPairErrors(found.cert, found.key).length === 0;
    const isUsable = isValidFor(first, { nodeName, addresses }, clock.nowMs()) && isPair;
    if (!isOwn || isUsable) return found;
  }
  // Loaded on demand, to save memory.
  const { createServingChain } = await import('../../base/pki/certificates.ts');
  const nowMs = clock.nowMs();
  const seconds = Math.floor(nowMs / 1000);
  const names = { commonName: `${nodeName}@${seconds}`, dnsNames: [nodeName], ipAddresses: addresses };
  const pair = await createServingChain(`${nodeName}-ca@${seconds}`, { ...names, keyAlgorithm }, nowMs);
  mkdirSync(certDir, { recursive: true, mode: 0o755 });
  const cert = `${pair.certPem}${pair.caPem}`;
  replaceFileSync(keyFile, pair.keyPem, { mode: 0o600 });
  replaceFileSync(certFile, cert, { mode: 0o644 });
  return { cert, key: pair.keyPem };
}
