import type { Pod } from '../../generated/types/core-v1.ts';
import { isOwnPod } from './own-pods.ts';
import type { Limited } from './resources.ts';
import { type IdRules, missingIdsAdvice, substituteRootAdvice } from './unmapped-ids.ts';

/** Features that a node in a user namespace or a container may lack. */
export interface NodeAbilities extends IdRules {
  readonly unenforcedLimits: readonly Limited[];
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

function idWarnings(pod: Pod, { mappedIds, substitutesRoot }: IdRules): readonly PodWarning[] {
  if (mappedIds === undefined) return [];
  const warning = (problem: string, moreAdvice = ''): PodWarning => ({
    reason: 'UserIDsNotMapped',
    message: `${problem}: ${missingIdsAdvice(mappedIds)}${moreAdvice}`,
  });
  if (mappedIds === 1) {
    // The pod's spec does not show whether its entry point switches users.
    if (isOwnPod(pod)) return [];
    if (substitutesRoot !== true) return [warning('A program that switches users fails', substituteRootAdvice)];
    return [warning('A program that switches users stays root, and the entry points of most databases loop forever')];
  }
  // The sandbox and the volumes need these IDs before any container does, and their errors do not give the cause.
  const { runAsUser = 0, runAsGroup = 0, fsGroup = 0, supplementalGroups = [] } = pod.spec.securityContext ?? {};
  const missingId = [runAsUser, runAsGroup, fsGroup, ...supplementalGroups].find((id) => id >= mappedIds);
  return missingId === undefined ? [] : [warning(`Cannot use the ID ${missingId}`)];
}

/** Returns a warning for each limit of the node that affects the pod. */
export function unenforcedSettings(pod: Pod, abilities: NodeAbilities): readonly PodWarning[] {
  const aboutLimits = abilities.unenforcedLimits.flatMap((name) => limitWarnings(pod, name));
  return [...aboutLimits, ...idWarnings(pod, abilities)];
}
