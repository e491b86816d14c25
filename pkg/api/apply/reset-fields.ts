/** Fields that a write of the object, or of one of its subresources, cannot change and therefore does not own. */
import { fieldSetOf } from './field-set.ts';
import type { FieldFilter } from './ownership.ts';

const status = ['f:status'];
const spec = ['f:spec'];
const metadata = ['f:metadata'];

/** Fields that a status write cannot change, besides the spec. Keyed by `plural.group`. */
const alsoResetByStatus: Readonly<Record<string, readonly (readonly string[])[]>> = {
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

const customStatusReset: FieldFilter = { ...statusReset, isForOwnVersion: true };
const customSpecReset: FieldFilter = { without: fieldSetOf(spec, metadata), isForOwnVersion: true };

/** Returns the filter of a custom kind, whose status writes change nothing but the status. */
export function customFieldFilterOf(subresource: string, hasStatus: boolean): FieldFilter | undefined {
  if (subresource === '') return hasStatus ? customStatusReset : undefined;
  return subresource === 'status' ? customSpecReset : undefined;
}

/** Returns the filter of a built-in kind. `qualified` is `pods` or `deployments.apps`. */
export function fieldFilterOf(qualified: string, subresource: string, hasStatus: boolean): FieldFilter | undefined {
  if (subresource === '' && qualified === 'certificatesigningrequests.certificates.k8s.io')
    return { without: fieldSetOf(spec, status) };
  if (subresource === '') return hasStatus ? statusReset : undefined;
  if (subresource !== 'status') return subresources[`${qualified}/${subresource}`];
  const more = alsoResetByStatus[qualified];
  return more === undefined ? specReset : { without: fieldSetOf(spec, ...more) };
}
