/** The rules of the kinds in certificates.k8s.io that need cryptography, the time or the authorizer. */
import { at, behaviorFor, type KindBehavior } from '../../api/behavior.ts';
import { forbidden, invalid } from '../../api/field-errors.ts';
import { outcomeOf } from '../../api/kinds/certificates/pod-certificate-request.ts';
import { quoteAsGo } from '../../api/text.ts';
import type { Clock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { sameTyped } from '../../base/same-json.ts';
import { parseRequestPem } from '../../base/x509/request-details.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import type { ClusterTrustBundle, PodCertificateRequest } from '../../generated/types/certificates-v1beta1.ts';
import { requestSignatureError } from '../../base/pki/keys.ts';
import { mayUseSigner } from '../admission/certificates.ts';
import { invalidObject } from '../contracts/api-error.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import { metaText } from '../contracts/object-meta.ts';
import type { KindHooks } from '../objects/kind-hooks.ts';
import type { BehaviorLookup } from '../resources/served-resource.ts';
import { issuedCertificateErrors } from './issued-certificate-errors.ts';
import { requestedKeyErrors } from './requested-key.ts';
import { trustBundleErrors } from './trust-bundle-errors.ts';

const certificatesGroup = 'certificates.k8s.io';

/** Extends the validation of the kinds with the checks of their keys, signatures and certificates. */
export function withCertificateRules(
  behaviors: BehaviorLookup,
  clock: Clock,
  { skipsRequestSignatures = false }: { readonly skipsRequestSignatures?: boolean } = {},
): BehaviorLookup {
  return (group, version, kind, features) => {
    const behavior = behaviors(group, version, kind, features);
    if (behavior === undefined || group !== certificatesGroup) return behavior;
    if (kind === 'CertificateSigningRequest' && !skipsRequestSignatures) return checkingSignature(behavior);
    if (kind === 'ClusterTrustBundle') return checkingAnchors(behavior);
    return kind === 'PodCertificateRequest' ? checkingKeys(behavior, clock) : behavior;
  };
}

function checkingSignature(base: KindBehavior): KindBehavior {
  return behaviorFor<CertificateSigningRequest>({
    ...base,
    validate: (object) => {
      const { request } = object.spec;
      // The kind's own validation reports a malformed request.
      const parsed = attempt(() => parseRequestPem(Buffer.from(request, 'base64').toString()));
      const error = parsed && requestSignatureError(parsed);
      const errors = base.validate?.(object) ?? [];
      return error === undefined ? errors : [invalid('spec.request', request, error), ...errors];
    },
  });
}

function checkingAnchors(base: KindBehavior): KindBehavior {
  return behaviorFor<ClusterTrustBundle>({
    ...base,
    *validateInSteps(object, old) {
      const errors = (old === undefined ? base.validate?.(object) : base.validateUpdate?.(object, old)) ?? [];
      // An unchanged bundle stays valid, even if another parser accepted it.
      const { trustBundle } = object.spec;
      return trustBundle === old?.spec.trustBundle ? errors : [...errors, ...(yield* trustBundleErrors(trustBundle))];
    },
  });
}

function checkingKeys(base: KindBehavior, clock: Clock): KindBehavior {
  return behaviorFor<PodCertificateRequest>({
    ...base,
    *validateInSteps(object, old, part) {
      if (old === undefined) return [...(base.validate?.(object) ?? []), ...requestedKeyErrors(object.spec)];
      if (part === 'object') return base.validateUpdate?.(object, old) ?? [];
      const errors = base.validateStatusUpdate?.(object, old) ?? [];
      const isIssuing = errors.length === 0 && outcomeOf(old) === undefined && outcomeOf(object) === 'Issued';
      return isIssuing ? yield* issuedCertificateErrors(object, clock.nowMs()) : errors;
    },
  });
}

/** Changing the status of a PodCertificateRequest requires the verb `sign` on its signer. */
export function podCertificateRequestHooks(authorizer: Authorizer): KindHooks {
  return {
    checkStatus: async (object, old, { user }) => {
      const signer = String(at(old, 'spec', 'signerName'));
      if (sameTyped(object['status'], old['status']) || (await mayUseSigner(authorizer, user, 'sign', signer))) return;
      const detail = `User ${quoteAsGo(user.name)} is not permitted to "sign" for signer ${quoteAsGo(signer)}`;
      throw invalidObject(certificatesGroup, 'PodCertificateRequest', metaText(old, 'name'), [
        forbidden('spec.signerName', detail),
      ]);
    },
  };
}
