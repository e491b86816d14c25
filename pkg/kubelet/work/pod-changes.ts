import { isPodTerminal } from '../../api/pod.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { isKubeletCondition } from '../pod/conditions.ts';

/** Whether the spec, the labels or the annotations have changed. */
export function isEdited(before: Pod, after: Pod): boolean {
  return !sameJson(editableParts(before), editableParts(after));
}

function editableParts({ metadata: { generation, labels, annotations }, spec }: Pod): object {
  return { generation, labels, annotations, spec };
}

/**
 * Whether an update that is not an edit still needs a sync. The kubelet's own status writes do not: they come back
 * through the watch, and would repeat a step whose error differs each time without a pause.
 */
export function needsSync(before: Pod, after: Pod): boolean {
  return !sameJson(foreignParts(before), foreignParts(after));
}

/** Returns the fields that others write and a sync reads. */
function foreignParts(pod: Pod): object {
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  const { conditions = [], resourceClaimStatuses, extendedResourceClaimStatus } = pod.status ?? {};
  return {
    deletionTimestamp,
    deletionGracePeriodSeconds,
    // A controller can fail a pod.
    isTerminal: isPodTerminal(pod),
    // Readiness gates refer to these.
    conditions: conditions.filter((condition) => !isKubeletCondition(condition)),
    resourceClaimStatuses,
    extendedResourceClaimStatus,
  };
}
