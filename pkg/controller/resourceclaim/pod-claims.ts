/** Determines which claims a pod needs, and which consumers of a claim are still active. */
import { isPodTerminal } from '../../api/pod.ts';
import { claimEntries, claimNameOf, owningPod, podClaimAnnotation } from '../../api/devices/resource-claims.ts';
import type { NewObject } from '../../client/resource.ts';
import { derivedName } from '../../client/derived-name.ts';
import type { Pod, PodResourceClaim } from '../../generated/types/core-v1.ts';
import type { ResourceClaim, ResourceClaimTemplate } from '../../generated/types/resource-v1.ts';
import { controllerReferenceTo } from '../pod-control.ts';

/** Leaves space for the five random characters of a 63-character name. */
const baseNameMax = 57;

/** Whether none of the pod's containers runs or ever will. */
export function isPodDone(pod: Pod): boolean {
  return isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && (pod.spec.nodeName ?? '') === '');
}

/** Returns the keys of the claims that the pod uses, as far as they are known. */
export function resourceClaimKeys(pod: Pod): readonly string[] {
  return claimEntries(pod).flatMap((entry) => {
    const name = claimNameOf(pod, entry);
    return name === null || name === undefined ? [] : [`${pod.metadata.namespace ?? ''}/${name}`];
  });
}

/** Reports whether the claim was generated for this entry in the pod's resourceClaims. */
export function isMadeFor(claim: ResourceClaim, pod: Pod, entry: PodResourceClaim): boolean {
  return owningPod(claim)?.uid === pod.metadata.uid && claim.metadata.annotations?.[podClaimAnnotation] === entry.name;
}

/** Long names are shortened in proportion, so that both remain recognizable. */
function baseName(pod: string, entry: string): string {
  const whole = `${pod}-${entry}-`;
  if (whole.length <= baseNameMax) return whole;
  const share = (text: string): number => Math.floor((text.length * baseNameMax) / whole.length);
  return `${derivedName(pod, '', Math.max(1, share(pod)))}-${entry.slice(0, share(entry))}`;
}

export function claimFromTemplate(
  { spec: { metadata, spec } }: ResourceClaimTemplate,
  pod: Pod,
  entry: PodResourceClaim,
): NewObject<ResourceClaim> {
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: {
      namespace: pod.metadata.namespace,
      generateName: baseName(pod.metadata.name ?? '', entry.name),
      ...(metadata?.labels === undefined ? {} : { labels: metadata.labels }),
      annotations: { ...metadata?.annotations, [podClaimAnnotation]: entry.name },
      ownerReferences: [controllerReferenceTo(pod)],
    },
    spec,
  };
}
