import type { PodSpec } from '../../../generated/types/core-v1.ts';
import type { Features } from '../../features/features.ts';

/** The rules of pod validation that depend on the features, or on the spec that an update replaces. */
export interface PodOptions {
  readonly features: Features;
  readonly allowsEmptyImageReference: boolean;
  /** Allows CAP_SYS_ADMIN together with `allowPrivilegeEscalation: false`. */
  readonly allowsSysAdmin: boolean;
  /** Allows the action RestartAllContainers, and restart rules in sidecars. */
  readonly allowsRestartAll: boolean;
}

function usesRestartAll({ initContainers = [], containers = [] }: PodSpec): boolean {
  return (
    initContainers.some(
      ({ restartPolicy, restartPolicyRules = [] }) => restartPolicy === 'Always' && restartPolicyRules.length > 0,
    ) ||
    [...initContainers, ...containers].some(({ restartPolicyRules = [] }) =>
      restartPolicyRules.some(({ action }) => action === 'RestartAllContainers'),
    )
  );
}

/** `old` is the spec of the pod or template before an update. */
export function podOptions(features: Features, old?: PodSpec): PodOptions {
  const allowsRestartAll =
    features.enabled('RestartAllContainersOnContainerExits') || (old !== undefined && usesRestartAll(old));
  if (old === undefined || !features.atLeast('1.37'))
    return { features, allowsRestartAll, allowsEmptyImageReference: false, allowsSysAdmin: false };
  const containers = [...(old.initContainers ?? []), ...(old.containers ?? []), ...(old.ephemeralContainers ?? [])];
  return {
    features,
    allowsRestartAll,
    allowsEmptyImageReference: (old.volumes ?? []).some(({ image }) => image !== undefined && !image.reference),
    allowsSysAdmin: containers.some(
      ({ securityContext: context }) =>
        context?.allowPrivilegeEscalation !== true && (context?.capabilities?.add ?? []).includes('CAP_SYS_ADMIN'),
    ),
  };
}
