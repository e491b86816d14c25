import type { Pod } from '../../generated/types/core-v1.ts';
import { capabilities } from './security.ts';

/** Features that a node in a user namespace or a container may lack. */
export interface NodeAbilities {
  readonly enforcesLimits: boolean;
  /** IDs from 0 up to this exclusive bound exist on the node. If absent, all IDs exist. */
  readonly mappedIds?: number | undefined;
  readonly missingCapabilities?: readonly string[] | undefined;
}

export interface PodWarning {
  readonly reason: string;
  readonly message: string;
}

/** Returns the number of consecutive IDs, starting at 0, in a /proc/PID/uid_map. */
export function countMappedIds(uidMap: string): number {
  const ranges = [...uidMap.matchAll(/^\s*(\d+)\s+\d+\s+(\d+)/gm)].map(([, first, count]) => ({
    first: Number(first),
    count: Number(count),
  }));
  return ranges
    .sort((a, b) => a.first - b.first)
    .reduce((end, { first, count }) => (first === end ? end + count : end), 0);
}

/** Returns a warning for each kind of setting that the pod has and the node cannot apply. */
export function unenforcedSettings({ spec }: Pod, abilities: NodeAbilities): readonly PodWarning[] {
  const { enforcesLimits, mappedIds, missingCapabilities = [] } = abilities;
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const warnings: PodWarning[] = [];
  const limits = [spec, ...containers].map(({ resources }) => resources?.limits);
  if (!enforcesLimits && limits.some((each) => each?.['cpu'] !== undefined || each?.['memory'] !== undefined))
    warnings.push({
      reason: 'LimitsNotEnforced',
      message: 'CPU and memory limits are not enforced: the node has no cgroups (cgroupsPerQOS is false)',
    });
  const added = containers.flatMap(({ securityContext }) => capabilities(securityContext?.capabilities?.add));
  const omitted = missingCapabilities.filter((name) => added.some((each) => each.toUpperCase() === name));
  if (omitted.length > 0)
    warnings.push({
      reason: 'CapabilitiesNotAvailable',
      message: `Cannot add ${omitted.join(', ')}: the node itself runs without these capabilities`,
    });
  if (mappedIds === undefined) return warnings;
  const { fsGroup, supplementalGroups = [] } = spec.securityContext ?? {};
  const contexts = [spec, ...containers].map(({ securityContext }) => securityContext);
  const ids = {
    runAsUser: contexts.map((context) => context?.runAsUser),
    runAsGroup: contexts.map((context) => context?.runAsGroup),
    fsGroup: [fsGroup],
    supplementalGroups,
  };
  const fields = Object.entries(ids)
    .filter(([, values]) => values.some((id) => id !== undefined && id >= mappedIds))
    .map(([field]) => field);
  if (mappedIds === 1 && contexts.some((context) => context?.runAsNonRoot === true)) fields.push('runAsNonRoot');
  const cause =
    mappedIds === 1
      ? "the node's user namespace has no subordinate IDs, so every container runs as its root user, and an entry point that switches users, as that of postgres does, can loop forever"
      : `the node's user namespace has only the IDs 0 to ${mappedIds - 1}`;
  // The pod's spec does not show whether its image or its entry point switches users.
  const problem = fields.length > 0 ? `Cannot apply ${fields.join(', ')}` : 'Cannot switch users';
  if (fields.length > 0 || mappedIds === 1)
    warnings.push({ reason: 'UserIDsNotMapped', message: `${problem}: ${cause}` });
  return warnings;
}
