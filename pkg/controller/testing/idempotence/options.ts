import { generateKeyPairSync } from 'node:crypto';
import { defaultFeatures } from '../../../api/testing/default-features.ts';
import { createCa } from '../../../base/pki/certificates.ts';
import { signers } from '../../csr/recognize.ts';
import { defaultOptions } from '../../default-options.ts';
import type { ControllerOptions } from '../../registry.ts';

const hourMs = 3_600_000;

/** Returns options under which every controller starts. */
export async function usualOptions(): Promise<ControllerOptions> {
  const ca = await createCa('kubernetes', Date.UTC(2020, 0), Date.UTC(2120, 0));
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return {
    ...defaultOptions,
    features: defaultFeatures,
    clusterCidrs: ['10.244.0.0/16'],
    serviceCidrs: ['10.96.0.0/12'],
    allocateNodeCidrs: true,
    rootCaPem: ca.certPem,
    serviceAccountKeyPem: privateKey.export({ type: 'sec1', format: 'pem' }).toString(),
    authorities: { [signers.kubeletServing]: ca },
    signingDurationMs: 24 * hourMs,
    terminatedPodsMax: 1,
    legacyTokenPeriodMs: 30 * 24 * hourMs,
  };
}
