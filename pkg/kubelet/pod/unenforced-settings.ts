import type { Pod } from '../../generated/types/core-v1.ts';
import { isOwnPod } from './own-pods.ts';
import type { Limited } from './resources.ts';
import { missingIdsAdvice } from './unmapped-ids.ts';

/** Features that a node in a user namespace or a container may lack. */
export interface NodeAbilities {
  readonly unenforcedLimits: readonly Limited[];
  /** IDs from 0 up to this exclusive bound exist on the node. If absent, all IDs exist. */
  readonly mappedIds?: number | undefined;
}

export interface PodWarning {
  readonly reason: string;
  readonly message: string;
}

function limitWarnings({ spec }: Pod, name: Limited): readonly PodWarning[] {
  const holders = [spec, ...(spec.initContainers ?? []), ...spec.containers];
  if (holders.every(({ resources }) => resources?.limits?.[name] === undefined)) return [];
  const message = `${name === 'cpu' ? 'CPU' : 'Memory'} limits are not enforced: the node cannot use the cgroup controller "${name}"`;
  return [{ reason: 'LimitsNotEnforced', message }];
}

function idWarnings(pod: Pod, mappedIds: number): readonly PodWarning[] {
  const warning = (problem: string): PodWarning => ({
    reason: 'UserIDsNotMapped',
    message: `${problem}: ${missingIdsAdvice(mappedIds)}`,
  });
  if (mappedIds === 1) {
    // The pod's spec does not show whether its entry point switches users.
    return isOwnPod(pod)
      ? []
      : [warning('A program that switches users stays root, and that of postgres loops forever')];
  }
  // The sandbox and the volumes need these IDs before any container does, and their errors do not give the cause.
  const { runAsUser = 0, runAsGroup = 0, fsGroup = 0, supplementalGroups = [] } = pod.spec.securityContext ?? {};
  const missingId = [runAsUser, runAsGroup, fsGroup, ...supplementalGroups].find((id) => id >= mappedIds);
  return missingId === undefined ? [] : [warning(`Cannot use the ID ${missingId}`)];
}

/** Returns a warning for each limit of the node that affects the pod. */
export function unenforcedSettings(pod: Pod, { unenforcedLimits, mappedIds }: NodeAbilities): readonly PodWarning[] {
  const aboutLimits = unenforcedLimits.flatMap((name) => limitWarnings(pod, name));
  const aboutIds = mappedIds === undefined ? [] : idWarnings(pod, mappedIds);
  return [...aboutLimits, ...aboutIds];
}
