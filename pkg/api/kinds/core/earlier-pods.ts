import { perFeatures, type Features } from '../../features/features.ts';
import type { KindBehavior } from '../../behavior.ts';
import { toleratingOld } from '../../field-errors.ts';

/** Values in these fields of a pod or a template were valid in an older Kubernetes release. */
const fields = new RegExp(
  [
    /ffinity\.requiredDuring.*\.values\[\d+\]$/,
    /pod(?:Anti)?Affinity\.preferredDuring.*\.values\[\d+\]$/,
    /\.topologySpreadConstraints\[\d+\](?:\.labelSelector\b.*|\.matchLabelKeys.*|\[\d+\])$/,
    /\.tolerations\[\d+\]\.operator$/,
    /\.sysctls\[\d+\]\.name$/,
    /\[hugepages-[^\]]+\]$/,
    /\.projected\.path$/,
    /\.(?:volumeDevices|hostNetwork)$/,
    /\[controller\.kubernetes\.io\/pod-deletion-cost\]$/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** Lets an update of a pod or workload keep such values, but not introduce them. */
export function keepingEarlierValues(
  behavior: KindBehavior | ((features: Features) => KindBehavior),
): (features: Features) => KindBehavior {
  return perFeatures((features) => withTolerance(typeof behavior === 'function' ? behavior(features) : behavior));
}

function withTolerance(behavior: KindBehavior): KindBehavior {
  const { validateUpdate } = behavior;
  return validateUpdate === undefined
    ? behavior
    : { ...behavior, validateUpdate: toleratingOld(validateUpdate, fields) };
}
