import type { Features } from '../../api/features/features.ts';
import { scaledValue } from '../../api/intstr.ts';
import { findCondition, setCondition } from '../../api/meta/conditions.ts';
import { formatTime } from '../../api/meta/time.ts';
import { isPodAvailable, isPodReady, isPodTerminal, isPodTerminating } from '../../api/pod.ts';
import type { StatefulSet, StatefulSetStatus } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { revisionHashLabel } from '../history/revisions.ts';

export interface StatefulView {
  readonly set: StatefulSet;
  /** Claimed pods, including those that are being deleted. */
  readonly pods: readonly Pod[];
  /** Names of revisions. */
  readonly currentRevision: string;
  readonly updateRevision: string;
  readonly nowMs: number;
  readonly features: Features;
}

export type StatefulStep =
  | { readonly kind: 'create'; readonly ordinal: number; readonly revision: string }
  /** `forUpdate`: a pod of the new revision takes its place. */
  | { readonly kind: 'delete'; readonly pod: Pod; readonly forUpdate?: boolean }
  /** Sets the labels with the pod's name and ordinal, which Services can select. */
  | { readonly kind: 'name'; readonly pod: Pod };

export const statefulPodNameLabel = 'statefulset.kubernetes.io/pod-name';
export const podIndexLabel = 'apps.kubernetes.io/pod-index';

export function ordinalOf(set: StatefulSet, pod: Pod): number | undefined {
  const prefix = `${set.metadata.name ?? ''}-`;
  const name = pod.metadata.name ?? '';
  const text = name.startsWith(prefix) ? name.slice(prefix.length) : '';
  return /^(0|[1-9]\d*)$/.test(text) ? Number(text) : undefined;
}

function revisionOf(pod: Pod): string {
  return pod.metadata.labels?.[revisionHashLabel] ?? '';
}

function isHealthy(view: StatefulView, pod: Pod): boolean {
  return (
    pod.status?.phase === 'Running' &&
    isPodReady(pod) &&
    !isPodTerminating(pod) &&
    isPodAvailable(pod, view.set.spec.minReadySeconds ?? 0, view.nowMs)
  );
}

interface Arranged {
  readonly first: number;
  readonly wanted: number;
  readonly byOrdinal: ReadonlyMap<number, Pod>;
  /** Pods outside the range of ordinals, highest ordinal first. */
  readonly condemned: readonly Pod[];
  readonly partition: number;
}

function arrange({ set, pods }: StatefulView): Arranged {
  const first = set.spec.ordinals?.start ?? 0;
  const wanted = set.spec.replicas ?? 1;
  const byOrdinal = new Map<number, Pod>();
  const condemned: (readonly [number, Pod])[] = [];
  for (const pod of pods) {
    const ordinal = ordinalOf(set, pod);
    if (ordinal === undefined) continue;
    if (ordinal >= first && ordinal < first + wanted) byOrdinal.set(ordinal, pod);
    else condemned.push([ordinal, pod]);
  }
  return {
    first,
    wanted,
    byOrdinal,
    condemned: condemned.sort(([a], [b]) => b - a).map(([, pod]) => pod),
    partition: first + (set.spec.updateStrategy?.rollingUpdate?.partition ?? 0),
  };
}

/** With the strategy Recreate, no pod is created until all pods of other revisions are gone. */
function isRecreating({ set, pods, updateRevision }: StatefulView): boolean {
  return set.spec.updateStrategy?.type === 'Recreate' && pods.some((pod) => revisionOf(pod) !== updateRevision);
}

/** Only a set with the strategy Recreate has the condition Progressing, from its first update on. */
function conditionsOf(view: StatefulView, isComplete: boolean): StatefulSetStatus['conditions'] {
  const { conditions } = view.set.status ?? {};
  const progressing = findCondition(conditions, 'Progressing');
  if (view.set.spec.updateStrategy?.type !== 'Recreate') {
    const isLeftOver = progressing?.reason?.startsWith('Recreate') === true;
    return isLeftOver ? conditions?.filter((condition) => condition !== progressing) : conditions;
  }
  const withReason = (reason: string): StatefulSetStatus['conditions'] =>
    setCondition(conditions, {
      type: 'Progressing',
      status: 'True',
      reason,
      lastTransitionTime: formatTime(view.nowMs),
    });
  if (isRecreating(view)) return withReason('RecreateInProgress');
  return progressing !== undefined && isComplete ? withReason('RecreateComplete') : conditions;
}

/**
 * Plans the next steps. With OrderedReady there is one at a time: a pod is created only when all pods before it are
 * healthy, scaling down starts at the highest ordinal, and updates follow when the set is complete. With Parallel, pods
 * are created and deleted all at once, but updates still respect `maxUnavailable`.
 */
export function statefulSteps(view: StatefulView): readonly StatefulStep[] {
  if (isRecreating(view)) {
    const outdated = view.pods.filter((pod) => revisionOf(pod) !== view.updateRevision && !isPodTerminating(pod));
    return outdated.map((pod) => ({ kind: 'delete', pod, forUpdate: revisionOf(pod) === view.currentRevision }));
  }
  const arranged = arrange(view);
  const ordered = view.set.spec.podManagementPolicy !== 'Parallel';
  const members = replicaSteps(view, arranged, ordered);
  if (members.blocked) return members.steps;
  const leaving = ordered
    ? nextCondemned(view, arranged.condemned)
    : { blocked: false, steps: arranged.condemned.filter((pod) => !isPodTerminating(pod)).map(removal) };
  const steps = [...members.steps, ...leaving.steps];
  if (leaving.blocked || view.set.spec.updateStrategy?.type === 'OnDelete') return steps;
  const { features } = view;
  const outdated = new Set(
    features.enabled('MaxUnavailableStatefulSet') ? outdatedWithinBudget(view, arranged) : nextOutdated(view, arranged),
  );
  // A pod may have terminated and already be marked for deletion.
  const others = steps.filter((step) => step.kind !== 'delete' || !outdated.has(step.pod));
  return [...others, ...[...outdated].map((pod): StatefulStep => ({ kind: 'delete', pod, forUpdate: true }))];
}

interface Steps {
  readonly steps: readonly StatefulStep[];
  /** No further steps may be taken before these have taken effect. */
  readonly blocked: boolean;
}

const removal = (pod: Pod): StatefulStep => ({ kind: 'delete', pod });

/**
 * Plans the steps for pods within the range: missing pods are created, finished ones replaced, and missing name labels
 * set.
 */
function replicaSteps(view: StatefulView, arranged: Arranged, ordered: boolean): Steps {
  const { first, wanted, byOrdinal } = arranged;
  const steps: StatefulStep[] = [];
  for (let ordinal = first; ordinal < first + wanted; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) steps.push({ kind: 'create', ordinal, revision: revisionFor(view, arranged, ordinal) });
    else if (isPodTerminal(pod) && !isPodTerminating(pod)) steps.push(removal(pod));
    else if (!ordered || isHealthy(view, pod)) {
      if (pod.metadata.labels?.[statefulPodNameLabel] !== pod.metadata.name) steps.push({ kind: 'name', pod });
      continue;
    }
    if (ordered) return { steps, blocked: true };
  }
  return { steps, blocked: false };
}

/** Whether the status, and not a partition, says how far a rolling update has come. */
export function rollsByStatus({ spec: { updateStrategy } }: StatefulSet): boolean {
  return updateStrategy?.type === 'RollingUpdate' && updateStrategy.rollingUpdate === undefined;
}

/** Returns the revision of a new pod. A pod that the update has not reached is recreated from the current revision. */
function revisionFor(view: StatefulView, { first, partition }: Arranged, ordinal: number): string {
  const firstUpdated = rollsByStatus(view.set) ? first + (view.set.status?.currentReplicas ?? 0) : partition;
  return ordinal < firstUpdated ? view.currentRevision : view.updateRevision;
}

/**
 * Returns the pods whose claims follow the retention policy now. While a scale-down has to wait for lower replicas,
 * the loss of a surplus pod must not delete its claims.
 */
export function podsWithManagedClaims(view: StatefulView): readonly Pod[] {
  const arranged = arrange(view);
  const ordered = view.set.spec.podManagementPolicy !== 'Parallel';
  return replicaSteps(view, arranged, ordered).blocked ? [...arranged.byOrdinal.values()] : view.pods;
}

/** Returns the pending replicas whose claims must exist now. With OrderedReady, only the lowest unhealthy one counts. */
export function pendingReplicas(view: StatefulView): readonly Pod[] {
  const { first, wanted, byOrdinal } = arrange(view);
  const pending: Pod[] = [];
  for (let ordinal = first; ordinal < first + wanted; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod !== undefined && isHealthy(view, pod)) continue;
    if (pod?.status?.phase === 'Pending' && !isPodTerminating(pod)) pending.push(pod);
    if (view.set.spec.podManagementPolicy !== 'Parallel') break;
  }
  return pending;
}

/** Plans only the steps that restore the replicas, without scaling down or updating. */
export function repairSteps(view: StatefulView): readonly StatefulStep[] {
  if (isRecreating(view)) return statefulSteps(view);
  return replicaSteps(view, arrange(view), view.set.spec.podManagementPolicy !== 'Parallel').steps;
}

/**
 * Plans the next deletion when scaling down. It stops at an unhealthy pod, unless that pod is the lowest unhealthy one
 * to delete: an administrator should look at the others before the set loses more pods.
 *
 *   ss-0 ready, ss-1 ready, ss-2 not  -> ss-2 is deleted
 *   ss-0 not, ss-1 ready, ss-2 not    -> nothing is deleted until ss-2 is ready
 */
function nextCondemned(view: StatefulView, condemned: readonly Pod[]): Steps {
  const [last] = condemned;
  if (last === undefined) return { steps: [], blocked: false };
  const firstUnhealthy = condemned.findLast((pod) => !isHealthy(view, pod));
  const halted = isPodTerminating(last) || (!isHealthy(view, last) && last !== firstUnhealthy);
  return { steps: halted ? [] : [removal(last)], blocked: true };
}

/**
 * Returns the next pod to update, from the highest ordinal down: the first of an old revision, when all pods above it are
 * healthy.
 */
function nextOutdated(view: StatefulView, { first, wanted, byOrdinal, partition }: Arranged): readonly Pod[] {
  for (let ordinal = first + wanted - 1; ordinal >= partition; ordinal--) {
    const pod = byOrdinal.get(ordinal);
    // The previous steps are creating this pod.
    if (pod === undefined) return [];
    if (revisionOf(pod) !== view.updateRevision && !isPodTerminating(pod)) return [pod];
    if (!isHealthy(view, pod)) return [];
  }
  return [];
}

export interface Availability {
  /** A percentage is rounded down, but allows at least one pod. */
  readonly maxUnavailable: number;
  /** Includes missing pods, and pods below the partition. */
  readonly unavailable: number;
}

export function availabilityOf(view: StatefulView, { wanted, byOrdinal }: Arranged = arrange(view)): Availability {
  const { maxUnavailable = 1 } = view.set.spec.updateStrategy?.rollingUpdate ?? {};
  return {
    maxUnavailable: Math.max(1, scaledValue(maxUnavailable, wanted, 'down') ?? 1),
    unavailable: wanted - [...byOrdinal.values()].filter((pod) => isHealthy(view, pod)).length,
  };
}

/**
 * Returns the pods to update, from the highest ordinal down: all unavailable ones, because deleting them disrupts
 * nothing, and as many available ones as `maxUnavailable` allows. With OrderedReady all pods are available here.
 */
function outdatedWithinBudget(view: StatefulView, arranged: Arranged): readonly Pod[] {
  const outdated = [...arranged.byOrdinal]
    .filter(([ordinal]) => ordinal >= arranged.partition)
    .sort(([a], [b]) => b - a)
    .map(([, pod]) => pod)
    .filter((pod) => revisionOf(pod) !== view.updateRevision && !isPodTerminating(pod));
  const { maxUnavailable, unavailable } = availabilityOf(view, arranged);
  return [
    ...outdated.filter((pod) => !isHealthy(view, pod)),
    ...outdated.filter((pod) => isHealthy(view, pod)).slice(0, Math.max(0, maxUnavailable - unavailable)),
  ];
}

/** Computes the status. Pods that these steps delete for an update no longer count toward the current revision. */
export function statefulStatus(view: StatefulView, steps: readonly StatefulStep[]): StatefulSetStatus {
  const { set, pods, features } = view;
  const wanted = set.spec.replicas ?? 1;
  const alive = pods.filter((pod) => !isPodTerminating(pod));
  const ready = pods.filter((pod) => pod.status?.phase === 'Running' && isPodReady(pod));
  const updated = alive.filter((pod) => revisionOf(pod) === view.updateRevision).length;
  const leaving = steps.flatMap((step) => (step.kind === 'delete' && step.forUpdate === true ? [step.pod] : []));
  const current = alive.filter((pod) => revisionOf(pod) === view.currentRevision && !leaving.includes(pod)).length;
  // Before 1.37, an update with OnDelete is never reported as complete.
  const complete =
    (features.atLeast('1.37') || set.spec.updateStrategy?.type !== 'OnDelete') &&
    updated === wanted &&
    ready.length === wanted &&
    pods.length === wanted;
  const { collisionCount = 0 } = set.status ?? {};
  const conditions = conditionsOf(view, complete);
  return {
    ...(conditions === undefined ? {} : { conditions }),
    observedGeneration: set.metadata.generation,
    replicas: pods.length,
    readyReplicas: ready.length,
    availableReplicas: ready.filter((pod) => isPodAvailable(pod, set.spec.minReadySeconds ?? 0, view.nowMs)).length,
    currentReplicas: complete ? updated : current,
    updatedReplicas: updated,
    currentRevision: complete ? view.updateRevision : view.currentRevision,
    updateRevision: view.updateRevision,
    collisionCount,
  };
}
