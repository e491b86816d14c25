/** Fields that a write of the object, or of one of its subresources, cannot change and therefore does not own. */
import { fieldSetOf } from './field-set.ts';
import type { FieldFilter } from './ownership.ts';
import type { Features } from '../features/features.ts';

const status = ['f:status'];
const spec = ['f:spec'];
const metadata = ['f:metadata'];

/** Fields that a status write cannot change, besides the spec. Keyed by `plural.group`. */
const alsoResetByStatus: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'certificatesigningrequests.certificates.k8s.io': [['f:status', 'f:conditions']],
  'deployments.apps': [['f:metadata', 'f:labels']],
  pods: [
    ['f:metadata', 'f:deletionTimestamp'],
    ['f:metadata', 'f:ownerReferences'],
  ],
  'flowschemas.flowcontrol.apiserver.k8s.io': [metadata],
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io': [metadata],
  'apiservices.apiregistration.k8s.io': [metadata],
  'customresourcedefinitions.apiextensions.k8s.io': [metadata],
  'volumeattachments.storage.k8s.io': [metadata],
  'validatingadmissionpolicies.admissionregistration.k8s.io': [metadata],
  'servicecidrs.networking.k8s.io': [metadata],
  'resourceclaims.resource.k8s.io': [metadata],
  'podcertificaterequests.certificates.k8s.io': [metadata],
};

/**
 * Other subresources (pods/resize, pods/ephemeralcontainers) record every field that the request changed, even one that
 * the write drops.
 */
const subresources: Readonly<Record<string, FieldFilter>> = {
  'namespaces/finalize': { without: fieldSetOf(status) },
  'certificatesigningrequests.certificates.k8s.io/approval': {
    without: fieldSetOf(spec, ['f:status', 'f:certificate']),
  },
};

const statusReset: FieldFilter = { without: fieldSetOf(status) };
const specReset: FieldFilter = { without: fieldSetOf(spec) };

/** Returns the filter of a custom kind, whose status writes change nothing but the status. */
export function customFieldFilterOf(
  subresource: string,
  hasStatus: boolean,
  features: Features,
): FieldFilter | undefined {
  if (!hasStatus || subresource === 'scale') return undefined;
  if (subresource === '') return { ...statusReset, isForOwnVersion: true };
  const without = features.atLeast('1.36') ? fieldSetOf(spec, metadata) : specReset.without;
  return { without, isForOwnVersion: !features.atLeast('1.35') };
}

/** Returns the filter of a built-in kind. `qualified` is `pods` or `deployments.apps`. */
export function fieldFilterOf(
  qualified: string,
  subresource: string,
  hasStatus: boolean,
  features: Features,
): FieldFilter | undefined {
  if (subresource === '' && qualified === 'certificatesigningrequests.certificates.k8s.io')
    return { without: fieldSetOf(spec, status) };
  if (subresource === '') return hasStatus ? statusReset : undefined;
  if (subresource !== 'status') return subresources[`${qualified}/${subresource}`];
  if (qualified === 'resourceclaims.resource.k8s.io' && !features.atLeast('1.36')) return specReset;
  const more = alsoResetByStatus[qualified];
  return more === undefined ? specReset : { without: fieldSetOf(spec, ...more) };
}
