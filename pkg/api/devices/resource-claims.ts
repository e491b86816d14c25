/** ResourceClaim helpers shared by the resource claim controller, the scheduler and the kubelet. */
import type { Pod, PodResourceClaim } from '../../generated/types/core-v1.ts';
import type { ResourceClaim, ResourceClaimConsumerReference } from '../../generated/types/resource-v1.ts';

/** Keeps an allocated claim until its devices are free. */
export const claimFinalizer = 'resource.kubernetes.io/delete-protection';
/** The annotation on a generated claim that holds the name of the pod's entry. */
export const podClaimAnnotation = 'resource.kubernetes.io/pod-claim-name';
/** The number of pods that can use a claim together. */
export const consumersMax = 256;

/**
 * Returns the claim name for one entry in a pod's `resourceClaims`. Null: the pod needs no claim. Undefined: the claim
 * has not been generated from its template yet.
 */
export function claimNameOf(pod: Pod, entry: PodResourceClaim): string | null | undefined {
  if (entry.resourceClaimName !== undefined) return entry.resourceClaimName;
  const status = pod.status?.resourceClaimStatuses?.find(({ name }) => name === entry.name);
  return status === undefined ? undefined : (status.resourceClaimName ?? null);
}

/** Returns the entries of all claims of a pod, with the one that the scheduler made for its extended resources. */
export function claimEntries({ spec, status }: Pod): readonly PodResourceClaim[] {
  const made = status?.extendedResourceClaimStatus;
  const entries = spec.resourceClaims ?? [];
  return made === undefined ? entries : [...entries, { name: '', resourceClaimName: made.resourceClaimName }];
}

/** Returns the pod that a claim was made for, if it was made for one. */
export function owningPod({ metadata }: ResourceClaim): { readonly name: string; readonly uid: string } | undefined {
  return metadata.ownerReferences?.find(({ kind, apiVersion, controller }) => {
    return kind === 'Pod' && apiVersion === 'v1' && controller === true;
  });
}

/** Reports whether the pod may use the claim: it is either shared or generated for this pod. */
export function isUsableBy(claim: ResourceClaim, pod: Pod, entry: PodResourceClaim): boolean {
  return entry.resourceClaimName !== undefined || owningPod(claim)?.uid === pod.metadata.uid;
}

export function isReservedFor({ status }: ResourceClaim, pod: Pod): boolean {
  return status?.reservedFor?.some(({ uid }) => uid === pod.metadata.uid) === true;
}

export function consumerOf(pod: Pod): ResourceClaimConsumerReference {
  return { resource: 'pods', name: pod.metadata.name ?? '', uid: pod.metadata.uid ?? '' };
}
