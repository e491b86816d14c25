import { errorMessage } from '../../../../pkg/base/errors.ts';
import { parseDurationMs } from '../../../../pkg/base/duration.ts';
import { grantFor } from '../../../../pkg/controller/csr/grant.ts';
import { validateForSigner } from '../../../../pkg/controller/csr/recognize.ts';
import type { CertificateSigningRequestSpec } from '../../../../pkg/generated/types/certificates-v1.ts';
import type { ParsedSigningRequest } from '../../../../pkg/base/pki/signing-requests.ts';
import { keyUsageBits, purposesOf } from '../../../../pkg/base/pki/usages.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';

interface Question extends Pick<CertificateSigningRequestSpec, 'signerName' | 'usages' | 'expirationSeconds'> {
  readonly request: Partial<ParsedSigningRequest>;
  readonly now: string;
  readonly signingDuration: string;
  readonly caNotAfter: string;
}

interface Answer {
  readonly refused?: string;
  readonly error?: string;
  readonly notBefore?: string;
  readonly notAfter?: string;
  /** As Go numbers them. */
  readonly keyUsage?: number;
  readonly extKeyUsages?: readonly number[];
}

const goPurposes: Readonly<Record<string, number>> = {
  '2.5.29.37.0': 0,
  '1.3.6.1.5.5.7.3.1': 1,
  '1.3.6.1.5.5.7.3.2': 2,
  '1.3.6.1.5.5.7.3.3': 3,
};

/** The signer's rules and the certificate are checked separately, because a rejected request gets no certificate. */
export const comparisons: Bench['comparisons'] = {
  certificate: comparison(
    ({ request, now, signingDuration, caNotAfter, ...requested }: Question, out: Answer): Parts => {
      const none = { commonName: '', organizations: [], dnsNames: [], ipAddresses: [], emailAddresses: [], uris: [] };
      const spec = { ...requested, request: '' } as CertificateSigningRequestSpec;
      const refused = [validateForSigner(spec, { ...none, ...request }), out.refused] as const;
      const times = { durationMs: parseDurationMs(signingDuration), caExpiryMs: Date.parse(caNotAfter) };
      try {
        const grant = grantFor(spec, { ...times, nowMs: Date.parse(now) });
        return {
          refused,
          error: [undefined, out.error],
          times: [
            [grant.notBeforeMs, grant.notAfterMs],
            [Date.parse(out.notBefore ?? ''), Date.parse(out.notAfter ?? '')],
          ],
          keyUsage: [keyUsageBits(grant.usages).reduce((sum, bit) => sum + 2 ** bit, 0), out.keyUsage ?? 0],
          purposes: [purposesOf(grant.usages).map((oid) => goPurposes[oid] ?? oid), out.extKeyUsages],
        };
      } catch (err) {
        return { refused, error: [errorMessage(err), out.error] };
      }
    },
  ),
};
