import { quantityToInteger } from '../../api/quantity.ts';
import { hasPodLevelResources, podRequests } from '../../api/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { StarvedResource } from '../node/thresholds.ts';

/** One pod's usage of the starved resource. */
export interface Candidate {
  readonly pod: Pod;
  /** Undefined if it could not be measured. Such pods are evicted first, as upstream does. */
  readonly used: number | undefined;
}

interface Ranked extends Candidate {
  readonly exceeds: boolean;
  readonly beyond: number;
}

const priorityOf = ({ pod }: Candidate): number => pod.spec.priority ?? 0;
const byPriority = (a: Candidate, b: Candidate): number => priorityOf(a) - priorityOf(b);
const unmeasuredFirst = (a: Candidate, b: Candidate): number =>
  Number(a.used !== undefined) - Number(b.used !== undefined);

/**
 * Sorts pods into eviction order: first those whose usage exceeds their requests, then by priority, then by the excess.
 * PIDs cannot be requested, so priority comes first for them.
 */
export function rankPods(resource: StarvedResource, candidates: readonly Candidate[]): readonly Pod[] {
  const order =
    resource === 'pids'
      ? (a: Ranked, b: Ranked): number => byPriority(a, b) || unmeasuredFirst(a, b) || b.beyond - a.beyond
      : (a: Ranked, b: Ranked): number =>
          unmeasuredFirst(a, b) || Number(b.exceeds) - Number(a.exceeds) || byPriority(a, b) || b.beyond - a.beyond;
  return candidates
    .map(({ pod, used }): Ranked => {
      const use = used ?? 0;
      // Upstream subtracts the requested bytes from the inodes, too.
      const request = requestOf(pod, resource === 'inodes' ? 'ephemeral-storage' : resource);
      return { pod, used, exceeds: use > (resource === 'inodes' ? 0 : request), beyond: use - request };
    })
    .sort(order)
    .map(({ pod }) => pod);
}

/**
 * Returns the pod's request for a resource. Pod-level resources take precedence, and overhead counts only if there is a
 * request.
 */
function requestOf(pod: Pod, resource: string): number {
  const { resources, overhead } = pod.spec;
  const requests = hasPodLevelResources(pod.spec) ? resources?.requests : podRequests(pod, { excludeOverhead: true });
  const request = Number(quantityToInteger((requests?.[resource] as string | undefined) ?? '0'));
  return request === 0 ? 0 : request + Number(quantityToInteger((overhead?.[resource] as string | undefined) ?? '0'));
}
