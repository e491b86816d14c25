import { containerStatus, isPodActive, isPodReady, isPodScheduled, isSidecar, podCondition } from '../api/pod.ts';
import { parseTime } from '../api/meta/time.ts';
import type { Pod } from '../generated/types/core-v1.ts';

const phaseOrder: Readonly<Record<string, number>> = { Pending: 0, Unknown: 1, Running: 2 };
const costAnnotation = 'controller.kubernetes.io/pod-deletion-cost';

/** Returns a negative number if `a` should be deleted before `b`. */
type DeletionOrder = (a: Pod, b: Pod) => number;

/**
 * Returns the `count` pods to delete first. Preferred are, in this order: unassigned pods, pending ones, unready ones,
 * those with a lower deletion cost, those on nodes with more pods of the application, those that became ready later,
 * those with more restarts, and newer ones. Ages are compared by order of magnitude and then by uid, so that small
 * differences do not drain a single node. `related` are all pods of the application, which are counted for each node.
 */
export function podsToDelete(
  candidates: readonly Pod[],
  related: readonly Pod[],
  count: number,
  nowMs: number,
): readonly Pod[] {
  if (count >= candidates.length) return candidates;
  const crowd = new Map<string | undefined, number>();
  for (const { spec } of related.filter(isPodActive)) crowd.set(spec.nodeName, (crowd.get(spec.nodeName) ?? 0) + 1);
  const siblings = ({ spec }: Pod): number => crowd.get(spec.nodeName) ?? 0;
  const byAge = (since: (pod: Pod) => number | undefined): DeletionOrder => {
    return (a, b) => {
      const [atMs, otherMs] = [since(a), since(b)];
      if (atMs === undefined || otherMs === undefined || atMs === otherMs) return latestFirst(atMs, otherMs);
      const magnitudes = ageMagnitude(atMs, nowMs) - ageMagnitude(otherMs, nowMs);
      if (magnitudes !== 0) return magnitudes;
      const [uid = '', otherUid = ''] = [a.metadata.uid, b.metadata.uid];
      return uid === otherUid ? 0 : uid < otherUid ? -1 : 1;
    };
  };
  const [byReadiness, byCreation] = [byAge(readySince), byAge(created)];
  return [...candidates]
    .sort(
      (a, b) =>
        leastUsedFirst(a, b) ||
        deletionCost(a) - deletionCost(b) ||
        siblings(b) - siblings(a) ||
        byReadiness(a, b) ||
        mostRestartsFirst(a, b) ||
        byCreation(a, b),
    )
    .slice(0, count);
}

/** The order in which a Job deletes surplus pods: those that would lose the least work come first. */
export const leastWorkFirst: DeletionOrder = (a, b) =>
  leastUsedFirst(a, b) ||
  latestFirst(readySince(a), readySince(b)) ||
  mostRestartsFirst(a, b) ||
  latestFirst(created(a), created(b));

const leastUsedFirst: DeletionOrder = (a, b) =>
  Number(isPodScheduled(a)) - Number(isPodScheduled(b)) ||
  (phaseOrder[a.status?.phase ?? ''] ?? 0) - (phaseOrder[b.status?.phase ?? ''] ?? 0) ||
  Number(isPodReady(a)) - Number(isPodReady(b));

/** Sidecar restarts break ties between the restart counts of regular containers. */
const mostRestartsFirst: DeletionOrder = (a, b) => restarts(b) - restarts(a) || sidecarRestarts(b) - sidecarRestarts(a);

function restarts({ status }: Pod): number {
  return Math.max(0, ...(status?.containerStatuses ?? []).map(({ restartCount }) => restartCount));
}

function sidecarRestarts({ spec, status }: Pod): number {
  const sidecars = (spec.initContainers ?? []).filter(isSidecar);
  return Math.max(
    0,
    ...sidecars.map(({ name }) => containerStatus(status?.initContainerStatuses, name)?.restartCount ?? 0),
  );
}

function created({ metadata }: Pod): number | undefined {
  return parseTime(metadata.creationTimestamp);
}

/** Undefined for a pod that is not ready. */
function readySince(pod: Pod): number | undefined {
  return isPodReady(pod) ? parseTime(podCondition(pod, 'Ready')?.lastTransitionTime) : undefined;
}

/** An unknown time counts as the latest. */
function latestFirst(atMs = Infinity, otherMs = Infinity): number {
  return atMs === otherMs ? 0 : otherMs - atMs;
}

function deletionCost(pod: Pod): number {
  const text = pod.metadata.annotations?.[costAnnotation] ?? '0';
  return /^(0|-?[1-9]\d*)$/.test(text) && Math.abs(Number(text)) <= 2 ** 31 - 1 ? Number(text) : 0;
}

/** Buckets ages by powers of two of nanoseconds, as upstream does. */
function ageMagnitude(atMs: number, nowMs: number): number {
  return atMs >= nowMs ? -1 : Math.floor(Math.log2((nowMs - atMs) * 1e6));
}
